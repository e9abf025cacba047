/// The rules of "Regras do lematizador para o galego", with the exceptions that Apache Lucene distributes for them
/// under the Apache License 2.0.
extension GalicianStemmer {
    static let plurals = SuffixRules(
        """
        1 ns > n except: luns furatapóns furatapons
        3 ós ões > ón
        1 ães > ão except: mães magalhães
        2 ais > al except: cais tais mais pais ademais
        2 áis > al except: cáis táis máis páis ademáis
        2 éis eis > el
        2 óis > ol except: escornabóis
        2 ois > ol except: escornabois
        2 ís > il except: país
        2 is > il except: menfis pais kinguis
        2 les > l except: ingles marselles montreales senegales manizales móstoles nápoles
        3 res > r except: petres henares cáceres baleares linares londres mieres miraflores mércores venres pires
        2 ces zes > z  3 ises > z
        1 ás > al except: más
        2 ses > s
        2 s except: barbadés barcelonés cantonés gabonés llanés medinés escocés escocês francês barcelonês cantonês
            macramés reves barcelones cantones gabones llanes magallanes medines escoces frances xoves martes aliás
            pires lápis cais mais mas menos férias pêsames crúcis país cangas atenas asturias canarias filipinas
            honduras molucas caldas mascareñas micenas covarrubias psoas óculos nupcias
        """)

    static let spellings = SuffixRules(
        """
        5 íssimo > ísimo  5 íssima > ísima  4 aço > azo  4 aça > aza  4 uça > uza  2 lhar > llar  2 lher > ller
        2 lhor > llor  1 lho > llo  2 nhar > ñar  2 nhor > ñor  1 nho > ño  1 nha > ña  3 ário > ario  3 ária > aria
        2 able ável > ábel  2 ible ível > íbel  2 çom > ción  2 agem age > axe  3 ão > ón  1 ao au > án  3 om > ón
        2 m > n
        """)

    static let adverbs = SuffixRules(
        """
        4 mente except: *experimente *vehemente *sedimente
        """)

    static let augmentatives = SuffixRules(
        """
        5 dísimo dísima  3 bilísimo bilísima ísimo ísima ésimo ésima  4 érrimo érrima
        2 ana except: argana banana choupana espadana faciana iguana lantana macana membrana mesana nirvana obsidiana
            palangana pavana persiana pestana porcelana pseudomembrana roldana sábana salangana saragana ventana
        3 án except: ademán bardán barregán corricán curricán faisán furacán fustán gabán gabián galán gañán lavacán
            mazán mourán rabadán serán serrán tabán titán tobogán verán volcán volován
        4 azo except: abrazo espazo andazo bagazo balazo bandazo cachazo carazo denazo engazo famazo lampreazo
            pantocazo pedazo preñazo regazo ribazo sobrazo terrazo trompazo
        3 aza except: alcarraza ameaza baraza broucaza burgaza cabaza cachaza calaza carpaza carraza coiraza colmaza
            fogaza famaza labaza liñaza melaza mordaza paraza pinaza rabaza rapaza trancaza
        4 allo except: traballo
        4 alla
        3 arra except: cigarra cinzarra
        3 astro except: balastro bimbastro canastro retropilastro
        3 astra except: banastra canastra contrapilastra piastra pilastra
        3 ázio except: topázio
        4 elo except: bacelo barrelo bicarelo biquelo boquelo botelo bouquelo cacarelo cachelo cadrelo campelo candelo
            cantelo carabelo carambelo caramelo cercelo cerebelo chocarelo coitelo conchelo corbelo cotobelo couselo
            destelo desvelo esfácelo fandelo fardelo farelo farnelo flabelo ganchelo garfelo involucelo mantelo
            montelo outerelo padicelo pesadelo pinguelo piquelo rampelo rastrelo restelo tornecelo trabelo restrelo
            portelo ourelo zarapelo
        3 eta except: arqueta atleta avoceta baioneta baldeta banqueta barraganeta barreta borleta buceta caceta
            calceta caldeta cambeta canaleta caneta carreta cerceta chaparreta chapeta chareta chincheta colcheta
            cometa corbeta corveta cuneta desteta espeta espoleta estafeta esteta faceta falanxeta frasqueta gaceta
            gabeta galleta garabeta gaveta glorieta lagareta lambeta lanceta libreta maceta macheta maleta malleta
            mareta marreta meseta mofeta muleta peseta planeta raqueta regreta saqueta veleta vendeta viñeta
        3 ete except: alfinete ariete bacinete banquete barallete barrete billete binguelete birrete bonete bosquete
            bufete burlete cabalete cacahuete cavinete capacete carrete casarete casete chupete clarinete colchete
            colete capete curupete disquete estilete falsete ferrete filete gallardete gobelete inglete machete
            miquelete molete mosquete piquete ribete rodete rolete roquete sorvete vedete vendete
        3 ica except: andarica botánica botica dialéctica dinámica física formica gráfica marica túnica
        3 ico except: conico acetifico acidifico
        3 exo except: arpexo arquexo asexo axexo azulexo badexo bafexo bocexo bosquexo boubexo cacarexo carrexo
            cascarexo castrexo convexo cotexo desexo despexo forcexo gabexo gargarexo gorgolexo inconexo manexo merexo
            narnexo padexo patexo sopexo varexo
        3 exa except: airexa bandexa carrexa envexa igrexa larexa patexa presexa sobexa
        3 idão
        3 iño > o except: camiño cariño comiño golfiño padriño sobriño viciño veciño
        3 iña > a except: camariña campiña entreliña espiña fariña moriña valiña
        3 ito ita
        3 oide except: anaroide aneroide asteroide axoide cardioide celuloide coronoide discoide espermatozoide
            espiroide esquizoide esteroide glenoide linfoide hemorroide melaloide sacaroide tetraploide varioloide
        3 ola except: aixola ampola argola arola arteríola bandola bítola bractéola cachola carambola carapola carola
            carrandiola catrapola cebola centola champola chatola cirola cítola consola corola empola escarola esmola
            estola fitola florícola garañola gárgola garxola glicocola góndola mariola marola michola pirola rebola
            rupícola saxícola sémola tachola tómbola
        3 olo except: arrolo babiolo cacharolo caixarolo carolo carramolo cascarolo cirolo codrolo correolo cotrolo
            desconsolo rebolo repolo subsolo tixolo tómbolo torolo trémolo vacúolo xermolo zócolo
        3 ote except: aigote alcaiote barbarote balote billote cachote camarote capote cebote chichote citote cocorote
            escote gañote garrote gavote lamote lapote larapote lingote lítote magote marrote matalote pandote
            paparote rebote tagarote zarrote
        3 ota except: asíntota caiota cambota chacota compota creosota curota derrota díspota gamota maniota pelota
            picota pillota pixota queirota remota
        3 cho except: abrocho arrocho carocho falucho bombacho borracho mostacho
        3 cha except: borracha carracha estacha garnacha limacha remolacha abrocha
        4 uco except: caduco estuco fachuco malluco saluco trabuco
        3 uzo except: carriñouzo fachuzo mañuzo mestruzo tapuzo
        3 uza except: barruza chamuza chapuza charamuza conduza deduza desluza entreluza induza reluza seduza traduza
            trasluza
        3 uxa except: caramuxa carrabouxa cartuxa coruxa curuxa gaturuxa maruxa meruxa miruxa moruxa muruxa papuxa
            rabuxa trouxa
        3 uxo except: caramuxo carouxo carrabouxo curuxo debuxo ganduxo influxo negouxo pertuxo refluxo
        3 ello except: alborello artello botello cachafello calello casarello cazabello cercello cocerello concello
            consello desparello escaravello espello fedello fervello gagafello gorrobello nortello pendello troupello
            trebello
        3 ella except: alborella bertorella bocatella botella calella cercella gadella grosella lentella movella
            nocella noitevella parella pelella percebella segorella sabella
        """)

    static let nouns = SuffixRules(
        """
        3 dade except: *acridade *calidade
        2 ificar
        3 eiro except: *agoireiro *bardalleiro *braseiro *barreiro *canteiro *capoeiro *carneiro *carteiro *cinceiro
            *faroleiro *mareiro *preguiceiro *quinteiro *raposeiro *retranqueiro *regueiro *sineiro *troleiro
            *ventureiro
        3 eira except: *cabeleira *canteira *cocheira *folleira *milleira
        3 ario except: *armario *calcario *lionario *salario
        3 aria except: *cetaria *coronaria *fumaria *linaria *lunaria *parietaria *saponaria *serpentaria
        3 ístico except: *balístico *ensaístico
        3 ista except: *batista *ciclista *fadista *operista *tenista *verista
        2 ado except: *grado *agrado
        2 ato except: *agnato
        3 ido except: *cándido *cândido *consolido *decidido *duvido *marido *rápido
        3 ida except: *bastida *dúbida *dubida *duvida *ermida *éxida *guarida *lapicida *medida *morida
        3 ída ido
        3 udo except: *estudo *escudo
        3 uda
        3 ada except: *abada *alhada *allada *pitada
        3 dela except: *cambadela *cavadela *forcadela *erisipidela *mortadela *espadela *fondedela *picadela
            *arandela *candela *cordela *escudela *pardela
        3 ela except: *canela *capela *cotela *cubela *curupela *escarapela *esparrela *estela *fardela *flanela
            *fornela *franela *gabela *gamela *gavela *glumela *granicela *lamela *lapela *malvela *manela *manganela
            *mexarela *micela *mistela *novela *ourela *panela *parcela *pasarela *patamela *patela *paxarela *pipela
            *pitela *postela *pubela *restela *sabela *salmonela *secuela *sentinela *soldanela *subela *temoncela
            *tesela *tixela *tramela *trapela *varela *vitela *xanela *xestela
        2 ábel except: *afábel *fiábel
        2 íbel except: *críbel *imposíbel *posíbel *fisíbel *falíbel
        3 nte except: *alimente *adiante *acrescente *elefante *frequente *freqüente *gigante *instante *oriente
            *permanente *posante *possante *restaurante
        3 ncia nza
        3 acia except: *acracia *audacia *falacia *farmacia
        3 icia except: *caricia *delicia *ledicia *malicia *milicia *noticia *pericia *presbicia *primicia *regalicia
            *sevicia *tiricia
        3 iza except: *alvariza *baliza *cachiza *caniza *cañiza *carbaliza *carriza *chamariza *chapiza *fraguiza
            *latiza *longaniza *mañiza *nabiza *peliza *preguiza *rabiza
        3 exar except: *palmexar
        2 ación except: *aeración
        3 ición except: *condición *gornición *monición *nutrición *petición *posición *sedición *volición
        3 ción > t
        3 sión > s except: *abrasión *alusión
        2 azón except: *armazón
        3 ón except: *abalón *acordeón *alción *aldrabón *alerón *aliñón *ambón *bombón *calzón *campón *canalón
            *cantón *capitón *cañón *centón *ciclón *collón *colofón *copón *cotón *cupón *petón *tirón *tourón *turón
            *unción *versión *zubón *zurrón
        3 ona except: *abandona *acetona *aleurona *amazona *anémona *bombona *cambona *carona *chacona *charamona
            *cincona *condona *cortisona *cretona *detona *estona *fitohormona *fregona *gerona *hidroquinona *hormona
            *lesiona *madona *maratona *matrona *metadona *monótona *neurona *pamplona *peptona *poltrona
            *proxesterona *quinona *silicona *sulfona
        3 oa except: *abandoa *madroa *barbacoa *estoa *airoa *eiroa *amalloa *ámboa *améndoa *anchoa *antinéboa
            *avéntoa *avoa *bágoa *balboa *bisavoa *boroa *canoa *caroa *comadroa *coroa *éngoa *espácoa *filloa
            *fírgoa *grañoa *lagoa *lanzoa *magoa *mámoa *morzoa *noiteboa *noraboa *parañoa *persoa *queiroa *rañoa
            *táboa *tataravoa *teiroa
        3 aco
        3 aca except: *alpaca *barraca *bullaca *buraca *carraca *casaca *cavaca *cloaca *entresaca *ervellaca
            *espinaca *estaca *farraca *millaca *pastinaca *pataca *resaca *urraca *purraca
        4 al except: *afinal *animal *estatal *bisexual *bissexual *desleal *fiscal *formal *pessoal *persoal *liberal
            *postal *virtual *visual *pontual *puntual *homosexual *heterosexual
        2 dor except: *abaixador
        3 tor except: *autor *motor *pastor *pintor
        2 or except: *asesor *assessor *favor *mellor *melhor *redor *rigor *sensor *tambor *tumor
        3 ora except: *albacora *anáfora *áncora *apisoadora *ardora *ascospora *aurora *avéspora *bitácora *canéfora
            *cantimplora *catáfora *cepilladora *demora *descalcificadora *diáspora *empacadora *epífora *ecavadora
            *escora *eslora *espora *fotocompoñedora *fotocopiadora *grampadora *isícora *lavadora *lixadora
            *macrospora *madrépora *madrágora *masora *mellora *metáfora *microspora *milépora *milpéndora *nécora
            *oospora *padeadora *pasiflora *pécora *píldora *pólvora *ratinadora *rémora *retroescavadora *sófora
            *torradora *trémbora *uredospora *víbora *víncora *zoospora
        3 aría except: *libraría
        3 axe except: *aluaxe *amaraxe *amperaxe *bagaxe *balaxe *barcaxe *borraxe *bescaxe *cabotaxe *carraxe
            *cartilaxe *chantaxe *colaxe *coraxe *carruaxe *dragaxe *embalaxe *ensilaxe *epistaxe *fagundaxe *fichaxe
            *fogaxe *forraxe *fretaxe *friaxe *garaxe *homenaxe *leitaxe *liñaxe *listaxe *maraxe *marcaxe *maridaxe
            *masaxe *miraxe *montaxe *pasaxe *peaxe *portaxe *ramaxe *rebelaxe *rodaxe *romaxe *sintaxe *sondaxe
            *tiraxe *vantaxe *vendaxe *viraxe
        3 dizo
        3 eza except: *alteza *beleza *fereza *fineza *vasteza *vileza
        3 ez except: *acidez *adultez *adustez *avidez *candidez *mudez *nenez *nudez *pomez
        3 engo
        3 ego except: *corego *derrego *entrego *lamego *sarego *sartego
        3 oso except: *afanoso *algoso *caldoso *caloso *cocoso *ditoso *favoso *fogoso *lamoso *mecoso *mocoso
            *precioso *rixoso *venoso *viroso *xesoso
        3 osa except: *mucosa *glicosa *baldosa *celulosa *isoglosa *nitrocelulosa *levulosa *ortosa *pectosa
            *preciosa *sacarosa *serosa *ventosa
        3 ume except: *agrume *albume *alcume *batume *cacume *cerrume *chorume *churume *costume *curtume *estrume
            *gafume *legume *perfume *queixume *zarrume
        3 ura except: *albura *armadura *imatura *costura
        3 iñar
        3 il except: *abril *alfil *anil *atril *badil *baril *barril *brasil *cadril *candil *cantil *carril *chamil
            *chancil *civil *cubil *dátil *difícil *dócil *edil *estéril *fácil *fráxil *funil *fusil *grácil *gradil
            *hábil *hostil *marfil
        4 esco isco
        3 ivo except: *pasivo *positivo *passivo *possessivo *posesivo *pexotarivo *relativo
        """)

    static let verbs = SuffixRules(
        """
        2 aba abade ábade abamo ábamo aban ache ade an ando
        2 ar except: *azar *bazar *patamar
        2 arade aramo arán aran árade aría ariade aríade arian ariamo aron ase asede ásede asemo ásemo asen avan
            aríamo assen ássemo eríamo êssemo
        3 iríamo íssemo  2 áramo árei aren aremo aríei ássei ávamo  1 êramo eremo eríei êssei
        3 íramo iremo iríei íssei issen  1 endo  3 indo ondo  2 arde arei aria armo asse aste ávei
        1 erão erde erei êrei  2 eren  1 eria ermo
        1 este except: *faroeste *agreste
        1 íamo
        2 ian except: *enfian *eloxian *ensaian
        2 irde
        3 irei except: *admirei
        3 iren iria irmo isse  4 iste
        1 iava except: *ampliava
        2 amo  3 iona
        2 ara except: *arara *prepara
        2 ará except: *alvará *bacará
        2 are except: *prepare
        2 ava except: *agrava
        2 emo
        1 era except: *acelera *espera
        1 erá
        1 ere except: *espere
        1 íei  3 in
        3 imo except: *reprimo *intimo *íntimo *nimo *queimo *ximo
        3 ira except: *fronteira *sátira
        3 ído irá
        4 tizar except: *alfabetizar
        3 izar except: *organizar
        5 itar except: *acreditar *explicitar *estreitar
        3 ire except: *adquire
        3 omo  2 ai
        4 ear except: *alardear *nuclear
        3 uei  5 uía > u  3 ei
        1 er except: *éter *pier
        1 eu except: *chapeu
        1 ia except: *estória *fatia *acia *praia *elogia *mania *lábia *aprecia *polícia *arredia *cheia *ásia
        3 ir iu  5 eou  3 ou  1 i
        1 ede except: *rede *bípede *céspede *parede *palmípede *vostede *hóspede *adrede
        3 ei  2 en  1 erade érade  2 eran
        1 eramo éramo erán ería eriade eríade eriamo erian erían eron ese esedes ésedes esemo ésemo esen êssede ía
            iade íade iamo ían iche ide
        3 irade írade iramo irán iría iriade iríade iriamo irian irían iron ise isede ísede isemo ísemo isen íssede
        3 tizar except: *alfabetizar
        3 ondo
        """)

    static let finalVowels = SuffixRules(
        """
        2 gue > g except: *azougue *dengue *merengue *nurague *rengue
        2 que > c except: *alambique *albaricoque *abaroque *alcrique *almadraque *almanaque *arenque *arinque
            *baduloque *ballestrinque *betoque *bivaque *bloque *bodaque *bosque *breque *buque *cacique *cheque
            *claque *contradique *coque *croque *dique *duque *enroque *espeque *estoque *estoraque *estraloque
            *estrinque *milicroque *monicreque *orinque *palenque *parque *penique *picabeque *pique *psique *raque
            *remolque *xeque *repenique *roque *sotobosque *tabique *tanque *toque *traque *truque *vivaque *xaque
        3 a except: *amasadela *cerva
        3 e except: *marte
        3 o except: *barro *fado *cabo *libro *cervo
        3 â
        3 ã except: *amanhã *arapuã *fã *divã *manhã
        3 ê ô á é ó i
        """)
}
