/// Replaces Latin letters with accents, ligatures and other variants by ASCII in lower case. Combining marks stay.
///
/// It knows only characters that can be part of a token of the ``StandardTokenizer``.
/// - Source: what Apache Lucene's filter of this name answers for each character (Apache License 2.0).
struct ASCIIFoldingFilter: TokenFilter {
    /// Each entry is the ASCII, `=`, and the characters that become it.
    private static let entries = """
        0=０ 1=１ 2=２ 3=３ 4=４ 5=５ 6=６ 7=７ 8=８ 9=９ !!=‼ !?=⁉ '=‘’＇ ,=， .=． /=⁄ :=： ;=； _=＿
        a=ÀÁÂÃÄÅàáâãäåĀāĂăĄąƏǍǎǞǟǠǡǺǻȀȁȂȃȦȧȺɐəɚᴀᶏᶕḀḁẚẠạẢảẤấẦầẨẩẪẫẬậẮắẰằẲẳẴẵẶặₐₔⒶⓐⱥⱯＡａ aa=Ꜳꜳ ae=ÆæǢǣǼǽᴁᴂ ao=Ꜵꜵ au=Ꜷꜷ
        av=ꜸꜹꜺꜻ ay=Ꜽꜽ b=ƀƁƂƃɃɓʙᴃᵬᶀḂḃḄḅḆḇⒷⓑＢｂ c=ÇçĆćĈĉĊċČčƇƈȻȼɕʗᴄḈḉↄⒸⓒꜾꜿＣｃ d=ÐðĎďĐđƉƊƋƌȡɖɗᴅᴆᵭᶁᶑḊḋḌḍḎḏḐḑḒḓⒹⓓꝹꝺＤｄ db=ȸ
        dz=ǄǅǆǱǲǳʣʥ e=ÈÉÊËèéêëĒēĔĕĖėĘęĚěƎƐǝȄȅȆȇȨȩɆɇɘɛɜɝɞʚᴇᴈᶒᶓᶔḔḕḖḗḘḙḚḛḜḝẸẹẺẻẼẽẾếỀềỂểỄễỆệₑⒺⓔⱸⱻＥｅ f=ƑƒᵮᶂḞḟẛⒻⓕꜰꝻꝼꟻＦｆ
        ff=ﬀ ffi=ﬃ ffl=ﬄ fi=ﬁ fl=ﬂ g=ĜĝĞğĠġĢģƓǤǥǦǧǴǵɠɡɢʛᵷᵹᶃḠḡⒼⓖꝽꝾꝿＧｇ h=ĤĥĦħȞȟɥɦʜʮʯḢḣḤḥḦḧḨḩḪḫẖⒽⓗⱧⱨⱵⱶＨｈ hv=ƕǶ
        i=ÌÍÎÏìíîïĨĩĪīĬĭĮįİıƖƗǏǐȈȉȊȋɨɪᴉᵢᵻᵼᶖḬḭḮḯỈỉỊịⁱⒾⓘꟾＩｉ ij=Ĳĳ j=ĴĵǰȷɈɉɟʄʝᴊⒿⓙⱼＪｊ k=ĶķƘƙǨǩʞᴋᶄḰḱḲḳḴḵⓀⓚⱩⱪꝀꝁꝂꝃꝄꝅＫｋ
        l=ĹĺĻļĽľĿŀŁłƚȴȽɫɬɭʟᴌᶅḶḷḸḹḺḻḼḽⓁⓛⱠⱡⱢꝆꝇꝈꝉꞀꞁＬｌ lj=Ǉǈǉ ll=Ỻỻ ls=ʪ lz=ʫ m=ƜɯɰɱᴍᵯᶆḾḿṀṁṂṃⓂⓜⱮꟽꟿＭｍ
        n=ÑñŃńŅņŇňŉŊŋƝƞǸǹȠȵɲɳɴᴎᵰᶇṄṅṆṇṈṉṊṋⁿⓃⓝＮｎ nj=Ǌǋǌ
        o=ÒÓÔÕÖØòóôõöøŌōŎŏŐőƆƟƠơǑǒǪǫǬǭǾǿȌȍȎȏȪȫȬȭȮȯȰȱɔɵᴏᴐᴖᴗᶗṌṍṎṏṐṑṒṓỌọỎỏỐốỒồỔổỖỗỘộỚớỜờỞởỠỡỢợₒⓄⓞⱺꝊꝋꝌꝍＯｏ oe=Œœɶᴔ oo=Ꝏꝏ
        ou=Ȣȣᴕ p=ƤƥᴘᵱᵽᶈṔṕṖṗⓅⓟⱣꝐꝑꝒꝓꝔꝕꟼＰｐ q=ĸɊɋʠⓆⓠꝖꝗꝘꝙＱｑ qp=ȹ r=ŔŕŖŗŘřȐȑȒȓɌɍɼɽɾɿʀʁᴙᴚᵣᵲᵳᶉṘṙṚṛṜṝṞṟⓇⓡⱤꝚꝛꞂꞃＲｒ
        s=ŚśŜŝŞşŠšſȘșȿʂᵴᶊṠṡṢṣṤṥṦṧṨṩẜẝⓈⓢꜱꞄꞅＳｓ ss=ßẞ st=ﬆ t=ŢţŤťŦŧƫƬƭƮȚțȶȾʇʈᴛᵵṪṫṬṭṮṯṰṱẗⓉⓣⱦꞆＴｔ tc=ʨ th=ÞþᵺꝦꝧ ts=ʦ tz=Ꜩꜩ
        u=ÙÚÛÜùúûüŨũŪūŬŭŮůŰűŲųƯưǓǔǕǖǗǘǙǚǛǜȔȕȖȗɄʉᴜᵤᵾᶙṲṳṴṵṶṷṸṹṺṻỤụỦủỨứỪừỬửỮữỰựⓊⓤＵｕ ue=ᵫ v=ƲɅʋʌᴠᵥᶌṼṽṾṿỼⓋⓥⱱⱴꝞꝟꝨＶｖ vy=Ꝡꝡ
        w=ŴŵƿǷʍᴡẀẁẂẃẄẅẆẇẈẉẘⓌⓦⱲⱳＷｗ x=ᶍẊẋẌẍₓⓍⓧＸｘ y=ÝýÿŶŷŸƳƴȲȳɎɏʎʏẎẏẙỲỳỴỵỶỷỸỹỾỿⓎⓨＹｙ z=ŹźŻżŽžƵƶȜȝȤȥɀʐʑᴢᵶᶎẐẑẒẓẔẕⓏⓩⱫⱬꝢꝣＺｚ
        """

    private static let foldings: [Unicode.Scalar: Word] = {
        var foldings: [Unicode.Scalar: Word] = [:]
        for entry in entries.unicodeScalars.split(whereSeparator: \.properties.isWhitespace) {
            let ascii = Word(entry.prefix { $0 != "=" })
            for variant in entry.dropFirst(ascii.count + 1) { foldings[variant] = ascii }
        }
        return foldings
    }()

    func apply(to word: inout Word) -> Bool {
        guard !word.allSatisfy(\.isASCII) else { return true }
        // The result may be longer, so it is built behind the original.
        let count = word.count
        for index in 0..<count {
            let scalar = word[index]
            if !scalar.isASCII, let ascii = Self.foldings[scalar] { word += ascii } else { word.append(scalar) }
        }
        word.removeFirst(count)
        return true
    }
}
