/// Stop lists that Apache Lucene 9 distributes under the Apache License 2.0. Where it names a source, so does the
/// list's comment.
extension StopList {
    static let armenian = StopList(
        """
        այդ այլ այն այս դու դուք եմ են ենք ես եք է էի էին էինք էիր էիք էր ըստ թ ի ին իսկ իր կամ համար հետ հետո մենք
        մեջ մի ն նա նաև նրա նրանք որ որը որոնք որպես ու ում պիտի վրա և
        """)

    static let basque = StopList(
        """
        al anitz arabera asko baina bat batean batek bati batzuei batzuek batzuetan batzuk bera beraiek berau berauek
        bere berori beroriek beste bezala da dago dira ditu du dute edo egin ere eta eurak ez gainera gu gutxi guzti
        haiei haiek haietan hainbeste hala han handik hango hara hari hark hartan hau hauei hauek hauetan hemen
        hemendik hemengo hi hona honek honela honetan honi hor hori horiei horiek horietan horko horra horrek horrela
        horretan horri hortik hura izan ni noiz nola non nondik nongo nor nora ze zein zen zenbait zenbat zer zergatik
        ziren zituen zu zuek zuen zuten
        """)

    static let brazilian = StopList(
        """
        a ainda alem ambas ambos antes ao aonde aos apos aquele aqueles as assim com como contra contudo cuja cujas
        cujo cujos da das de dela dele deles demais depois desde desta deste dispoe dispoem diversa diversas diversos
        do dos durante e ela elas ele eles em entao entre essa essas esse esses esta estas este estes ha isso isto
        logo mais mas mediante menos mesma mesmas mesmo mesmos na nao nas nem nesse neste nos o os ou outra outras
        outro outros pelas pelo pelos perante pois por porque portanto propios proprio quais qual qualquer quando
        quanto que quem quer se seja sem sendo seu seus sob sobre sua suas tal tambem teu teus toda todas todo todos
        tua tuas tudo um uma umas uns
        """)

    /// From cue.language (github.com/vcl/cue.language).
    static let catalan = StopList(
        """
        a abans ací ah així això al aleshores algun alguna algunes alguns alhora allà allí allò als altra altre altres
        amb ambdues ambdós apa aquell aquella aquelles aquells aquest aquesta aquestes aquests aquí baix cada
        cadascuna cadascunes cadascuns cadascú com contra d'un d'una d'unes d'uns dalt de del dels des després dins
        dintre donat doncs durant e eh el els em en encara ens entre eren es esta estaven esteu està estàvem estàveu
        et etc ets fins fora gairebé ha han has havia he hem heu hi ho i igual iguals ja l'hi la les li li'n llavors
        m'he ma mal malgrat mateix mateixa mateixes mateixos me mentre meu meus meva meves molt molta moltes molts mon
        mons més n'he n'hi ne ni no nogensmenys només nosaltres nostra nostre nostres o oh oi on pas pel pels per
        perquè però poc poca pocs poques potser propi qual quals quan quant que quelcom qui quin quina quines quins
        què s'ha s'han sa semblant semblants ses seu seus seva seves si sobre sobretot solament sols son sons sota sou
        sóc són t'ha t'han t'he ta tal també tampoc tan tant tanta tantes teu teus teva teves ton tons tot tota totes
        tots un una unes uns us va vaig vam van vas veu vosaltres vostra vostre vostres érem éreu és
        """)

    static let czech = StopList(
        """
        a aby aj ale ani asi atd atp až bez bude budem budeš by byl byla byli bylo být co což cz další dnes do ho i
        jak jakmile jako jakož je jeho jehož jej jejich její jelikož jemu jen ještě jež ji jiné již jsem jseš jsme
        jsou jste já jí jíž k kam kde kdo když ke kterou která které který kteří mezi mi mne my má máte mít mě můj
        může na nad napište načež naši nebo neg nejsou není než nic nové nový nám nás němu němuž o od on ona oni ono
        ony pak po pod podle pokud pouze pravé pro proto protože proč první pta před přes při přičemž re s se si
        strana své svých svým svými ta tak také takže tato tedy ten tento teto tipy to tohle toho tohoto tom tomto
        tomu tomuto tu tuto ty tyto téma tím tímto těm těmu u už v vaše ve vy vám vás více však z za zda zde ze zprávy
        zpět či článku články
        """)

    static let galician = StopList(
        """
        a alí ao aos aquel aquela aquelas aqueles aquilo aquí as así aínda ben cando che co coa coas comigo con
        connosco contigo convosco cos cun cunha cunhas cuns da dalgunha dalgunhas dalgún dalgúns das de del dela delas
        deles desde deste do dos dun dunha dunhas duns e el ela elas eles en era eran esa esas ese eses esta estaba
        estar este estes estiven estou está están eu facer foi foron fun había hai iso isto la las lle lles lo los
        mais me meu meus min miña miñas moi na nas neste nin no non nos nosa nosas noso nosos nun nunha nunhas nuns
        nós o os ou para pero pode pois pola polas polo polos por que se senón ser seu seus sexa sido sobre súa súas
        tamén tan te ten ter teu teus teñen teño ti tido tiven tiña túa túas un unha unhas uns vos vosa vosas voso
        vosos vós á é ó ós
        """)

    /// Without accents and final sigma.
    static let greek = StopList(
        """
        αλλα αν αντι απο αυτα αυτεσ αυτη αυτο αυτοι αυτοσ αυτουσ αυτων για δε δεν εαν ειμαι ειμαστε ειναι εισαι ειστε
        εκεινα εκεινεσ εκεινη εκεινο εκεινοι εκεινοσ εκεινουσ εκεινων ενω επι η θα ισωσ κ και κατα κι μα με μετα μη
        μην να ο οι ομωσ οπωσ οσο οτι παρα ποια ποιεσ ποιο ποιοι ποιοσ ποιουσ ποιων που προσ πωσ σε στη στην στο στον
        τα την τησ το τον τοτε του των ωσ
        """)

    /// From appendix D of Fadillah Tala, "A Study of Stemming Effects on Information Retrieval in Bahasa Indonesia".
    static let indonesian = StopList(
        """
        ada adalah adanya adapun agak agaknya agar akan akankah akhirnya aku akulah amat amatlah anda andalah antar
        antara antaranya apa apaan apabila apakah apalagi apatah atau ataukah ataupun bagai bagaikan bagaimana
        bagaimanakah bagaimanapun bagi bahkan bahwa bahwasanya banyak beberapa begini beginian beginikah beginilah
        begitu begitukah begitulah begitupun belum belumlah berapa berapakah berapalah berapapun bermacam bersama
        betulkah biasa biasanya bila bilakah bisa bisakah boleh bolehkah bolehlah buat bukan bukankah bukanlah
        bukannya cuma dahulu dalam dan dapat dari daripada dekat demi demikian demikianlah dengan depan di dia dialah
        diantara diantaranya dikarenakan dini diri dirinya disini disinilah dong dulu enggak enggaknya entah entahlah
        hal hampir hanya hanyalah harus haruslah harusnya hendak hendaklah hendaknya hingga ia ialah ibarat ingin
        inginkah inginkan ini inikah inilah itu itukah itulah jangan jangankan janganlah jika jikalau juga justru kala
        kalau kalaulah kalaupun kalian kami kamilah kamu kamulah kan kapan kapankah kapanpun karena karenanya ke kecil
        kemudian kenapa kepada kepadanya ketika khususnya kini kinilah kiranya kita kitalah kok lagi lagian lah lain
        lainnya lalu lama lamanya lebih macam maka makanya makin malah malahan mampu mampukah mana manakala manalagi
        masih masihkah masing mau maupun melainkan melalui memang mengapa mereka merekalah merupakan meski meskipun
        mungkin mungkinkah nah namun nanti nantinya nyaris oleh olehnya pada padahal padanya paling pantas para pasti
        pastilah per percuma pernah pula pun rupanya saat saatnya saja sajalah saling sama sambil sampai sana sangat
        sangatlah saya sayalah se sebab sebabnya sebagai sebagaimana sebagainya sebaliknya sebanyak sebegini sebegitu
        sebelum sebelumnya sebenarnya seberapa sebetulnya sebisanya sebuah sedang sedangkan sedemikian sedikit
        sedikitnya segala segalanya segera seharusnya sehingga sejak sejenak sekali sekalian sekaligus sekalipun
        sekarang seketika sekiranya sekitar sekitarnya sela selagi selain selaku selalu selama selamanya seluruh
        seluruhnya semacam semakin semasih semaunya sementara sempat semua semuanya semula sendiri sendirinya seolah
        seorang sepanjang sepantasnya sepantasnyalah seperti sepertinya sering seringnya serta serupa sesaat sesama
        sesegera sesekali seseorang sesuatu sesuatunya sesudah sesudahnya setelah seterusnya setiap setidaknya sewaktu
        siapa siapakah siapapun sini sinilah suatu sudah sudahkah sudahlah supaya tadi tadinya tak tanpa tapi telah
        tentang tentu tentulah tentunya terdiri terhadap terhadapnya terlalu terlebih tersebut tersebutlah tertentu
        tetapi tiap tidak tidakkah tidaklah toh waduh wah wahai walau walaupun wong yaitu yakni yang
        """)

    static let irish = StopList(
        """
        a ach ag agus an aon ar arna as b' ba beirt bhúr caoga ceathair ceathrar chomh chtó chuig chun cois céad cúig
        cúigear d' daichead dar de deich deichniúr den dhá do don dtí dá dár dó faoi faoin faoina faoinár fara fiche
        gach gan go gur haon hocht i iad idir in ina ins inár is le leis lena lenár m' mar mo mé na nach naoi naonúr
        ná ní níor nó nócha ocht ochtar os roimh sa seacht seachtar seachtó seasca seisear siad sibh sinn sna sé sí
        tar thar thú triúr trí trína trínár tríocha tú um ár é éis í ó ón óna ónár
        """)

    /// A selection from Kārlis Krēsliņš, "A stemming algorithm for Latvian".
    static let latvian = StopList(
        """
        aiz ap apakš apakšpus ar arī augšpus bet bez bija biji biju bijām bijāt būs būsi būsiet būsim būt būšu caur
        diemžēl diezin droši dēļ esam esat esi esmu gan gar iekam iekams iekām iekāms iekš iekšpus ik ir it itin iz ja
        jau jeb jebšu jel jo jā ka kamēr kaut kolīdz kopš kā kļuva kļuvi kļuvu kļuvām kļuvāt kļūs kļūsi kļūsiet kļūsim
        kļūst kļūstam kļūstat kļūsti kļūstu kļūt kļūšu labad lai lejpus līdz līdzko ne nebūt nedz nekā nevis nezin no
        nu nē otrpus pa par pat pie pirms pret priekš pār pēc starp tad tak tapi taps tapsi tapsiet tapsim tapt tapāt
        tapšu taču te tiec tiek tiekam tiekat tieku tik tika tikai tiki tikko tiklab tiklīdz tiks tiksiet tiksim tikt
        tiku tikvien tikām tikāt tikšu tomēr topat turpretim turpretī tā tādēļ tālab tāpēc un uz vai var varat varēja
        varēji varēju varējām varējāt varēs varēsi varēsiet varēsim varēt varēšu vien virs virspus vis viņpus zem
        ārpus šaipus
        """)

    static let lithuanian = StopList(
        """
        ant apie ar arba aš be bei bet bus buvo būti būtų dėl gali iki ir iš ja jai jais jam jame jas jei ji jie jiedu
        jiedvi jiedviem jiedviese jiems jis jo jodviem jog joje jomis joms jos jose judu judvi judviejų judviem
        judviese jumis jums jumyse juo juodu juodviese juos juose jus ją jį jūs jūsų jų jųdviejų kad kai kaip kas kiek
        kol kur kurie kuris ką man mane manimi mano manyje manęs mes metu mudu mudvi mudviejų mudviem mudviese mumis
        mums mumyse mus mūsų nei nes net nors nuo o pat per po prie prieš sau save savimi savo savyje savęs su tada
        tai taip tas tau tave tavimi tavyje tavęs tačiau ten to todėl tu tuo už visi yra į
        """)

    /// From NLTK's data (github.com/nltk/nltk_data).
    static let nepali = StopList(
        """
        अक्सर अगाडी अझै अनुसार अन्तर्गत अन्य अन्यत्र अन्यथा अब अरु अरुलाई अर्को अर्थात अर्थात् अलग आए आजको आत्म आदि
        आफू आफूलाई आफ्नै आफ्नो आयो उदाहरण उनको उनले उप उहालाई एउटै एक एकदम ओठ औं कतै कसरी कसै कसैले कहाँबाट कहिलेकाहीं
        का कि किन किनभने कुनै कुरा कृपया के केही को कोही क्रमशः गए गयौ गरि गरी गरेका गरेको गरेर गरौं गर्छ गर्छु गर्दै
        गर्न गर्नु गर्नुपर्छ गर्ने गैर चार चाले चाहनुहुन्छ चाहन्छु चाहिए छ छन् छु छू छैन छौं जताततै जब जबकि जसको जसबाट
        जसमा जसलाई जसले जस्तै जस्तो जस्तोसुकै जहाँ जान जाहिर जुन जे जो ठीक त तत्काल तथा तदनुसार तपाई तपाईको तर तल
        तापनी तिनिहरुलाई तिनी तिनीहरुको तिनीहरू तिमी तिर ती तीन तुरुन्तै तेस्कारण तेस्रो त्यहाँ त्यो त्सपछि त्सैले थिए
        थिएन थियो दिए दिनुभएको दिनुहुन्छ दुई देखि देखिन्छ देखियो देखे देखेको देखेर दोस्रो धेरै न नजिकै नत्र नयाँ नि
        निम्ति निम्न निम्नानुसार निर्दिष्ट नै नौ पक्का पक्कै पछि पछिल्लो पटक पनि पर्छ पर्थ्यो पर्याप्त पहिले पहिलो
        पहिल्यै पाँच पाँचौं पूर्व प्रति प्रतेक प्लस फेरी बने बरु बारे बाहिर बाहेक बिरुद्ध बिशेष बीच बीचमा भए भएको भन
        भने भन् भन्छन् भन्छु भन्दा भन्नुभयो भन्ने भर भित्र भित्री म मलाई मा मात्र माथि मुख्य मेरो यति यथोचित यदि
        यद्यपि यस यसको यसपछि यसबाहेक यसरी यसो यस्तो यहाँ यहाँसम्म या यी यो र रही रहेका रहेको राखे राख्छ राम्रो रूप
        लगभग लाई लागि ले वरीपरी वास्तवमा शायद संग संगै सक्छ सट्टा सधै सबै सबैलाई समय सम्भव सम्म सही साँच्चै सात साथ
        साथै सायद सारा सो सोही स्पष्ट हरे हरेक हुन हुने हुन् हुन्छ हो
        """)

    static let serbian = StopList(
        """
        a ali bi bih bila bile bili bilo bio bise bismo biste biti biše bude budem budemo budes budete budeš budimo
        budite budu ce cemo ces cete cu i ili je jesam jesi jesmo jeste jesu mogu moze mozemo mozes mozete može možemo
        možete možeš ne nece necemo neces necete necu neće nećemo nećete nećeš neću nije nijesam nijesi nijesmo
        nijeste nijesu nisam nisi nismo niste nisu pa sam si smo ste su će ćemo ćete ćeš ću а али би била биле били
        било био бисе бисмо бисте бити бих бише буде будем будемо будес будете будеш будимо будите буду и или могу
        може можемо можете можеш мозе моземо мозес мозете не неце нецемо нецес нецете нецу неће нећемо нећете нећеш
        нећу нисам ниси нисмо нисте нису није нијесам нијеси нијесмо нијесте нијесу па сам си смо сте су це цемо цес
        цете цу је јесам јеси јесмо јесте јесу ће ћемо ћете ћеш ћу
        """)

    /// From Esmaili and others, "Building A Test Collection For Sorani Kurdish", Thackston, "Sorani Kurdish: A
    /// Reference Grammar", and a corpus. In the normalized spelling.
    static let sorani = StopList(
        """
        ئێمە ئێوە ئەم ئەو ئەوان ئەوەی بۆ بێ بێجگە بە بەبێ بەدەم بەردەم بەرلە بەرەوی بەرەوە بەلای بەپێی تۆ تێ جگە دوای
        دوو دە دەکات دەگەڵ سەر لێ لە لەبابەت لەباتی لەبارەی لەبرێتی لەبن لەبەر لەبەینی لەدەم لەرێ لەرێگا لەرەوی لەسەر
        لەلایەن لەناو لەنێو لەو لەپێناوی لەژێر لەگەڵ من ناو نێوان هەر هەروەها و وەک پاش پێ پێش چەند کرد کە ی
        """)

    /// From TamilNLP (github.com/AshokR/TamilNLP).
    static let tamil = StopList(
        """
        அங்கு அங்கே அடுத்த அதனால் அதன் அதற்கு அதிக அதில் அது அதே அதை அந்த அந்தக் அந்தப் அன்று அல்லது அவன் அவரது அவர்
        அவர்கள் அவள் அவை ஆகிய ஆகியோர் ஆகும் இங்கு இங்கே இடத்தில் இடம் இதனால் இதனை இதன் இதற்கு இதில் இது இதை இந்த
        இந்தக் இந்தத் இந்தப் இன்னும் இப்போது இரு இருக்கும் இருந்த இருந்தது இருந்து இவர் இவை உன் உள்ள உள்ளது உள்ளன எந்த
        என எனக் எனக்கு எனப்படும் எனவும் எனவே எனினும் எனும் என் என்ன என்னும் என்பது என்பதை என்ற என்று என்றும் எல்லாம்
        ஏன் ஒரு ஒரே ஓர் கொண்ட கொண்டு கொள்ள சற்று சிறு சில சேர்ந்த தனது தன் தவிர தான் நான் நாம் நீ பற்றி பற்றிய பல
        பலரும் பல்வேறு பின் பின்னர் பிற பிறகு பெரும் பேர் போது போன்ற போல போல் மட்டுமே மட்டும் மற்ற மற்றும் மிக மிகவும்
        மீது முதல் முறை மேலும் மேல் யார் வந்த வந்து வரும் வரை வரையில் விட விட்டு வேண்டும் வேறு
        """)

    /// Includes the list of Can and others, "Information Retrieval on Turkish Texts".
    static let turkish = StopList(
        """
        acaba altmış altı ama ancak arada aslında ayrıca bana bazı belki ben benden beni benim beri beş bile bin bir
        biri birkaç birkez birçok birşey birşeyi biz bizden bize bizi bizim bu buna bunda bundan bunlar bunları
        bunların bunu bunun burada böyle böylece da daha dahi de defa değil diye diğer doksan dokuz dolayı dolayısıyla
        dört edecek eden ederek edilecek ediliyor edilmesi ediyor elli en etmesi etti ettiği ettiğini eğer gibi göre
        halen hangi hatta hem henüz hep hepsi her herhangi herkesin hiç hiçbir iki ile ilgili ise itibaren itibariyle
        için işte kadar karşın katrilyon kendi kendilerine kendini kendisi kendisine kendisini kez ki kim kimden kime
        kimi kimse kırk milyar milyon mu mü mı nasıl ne neden nedenle nerde nerede nereye niye niçin o olan olarak
        oldu olduklarını olduğu olduğunu olmadı olmadığı olmak olması olmayan olmaz olsa olsun olup olur olursa oluyor
        on ona ondan onlar onlardan onları onların onu onun otuz oysa pek rağmen sadece sanki sekiz seksen sen senden
        seni senin siz sizden sizi sizin tarafından trilyon tüm var vardı ve veya ya yani yapacak yapmak yaptı
        yaptıkları yaptığı yaptığını yapılan yapılması yapıyor yedi yerine yetmiş yine yirmi yoksa yüz zaten çok çünkü
        öyle üzere üç şey şeyden şeyi şeyler şu şuna şunda şundan şunları şunu şöyle
        """)
}
