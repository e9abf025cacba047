extension AnalyzerDefinition {
    /// One for each language but English, Thai, Chinese, Japanese and Korean.
    static let languages: [Self] = [
        arabic, armenian, basque, brazilian, bulgarian, catalan, czech, danish, dutch, finnish, french, galician,
        german,
        greek, hindi, hungarian, indonesian, irish, italian, latvian, lithuanian, nepali, norwegian, persian,
        portuguese,
        romanian, russian, serbian, sorani, spanish, swedish, tamil, turkish,
    ]

    // MARK: Lower case, stop words and a stemmer

    private static let armenian = snowball("Armenian", .armenian)
    private static let basque = snowball("Basque", .basque)
    private static let danish = snowball("Danish", .danish)
    private static let finnish = snowball("Finnish", .finnish)
    private static let hungarian = snowball("Hungarian", .hungarian)
    private static let lithuanian = snowball("Lithuanian", .lithuanian)
    private static let norwegian = snowball("Norwegian", .norwegian)
    private static let romanian = snowball("Romanian", .romanian)
    private static let russian = snowball("Russian", .russian)
    private static let swedish = snowball("Swedish", .swedish)

    private static let brazilian = Self(
        name: "brazilian", summary: "Stems of Brazilian Portuguese, without stop words.", stopList: .brazilian,
        filters: { [LowercaseFilter(), $0, BrazilianStemmer()] })
    private static let bulgarian = Self(
        name: "bulgarian", summary: "Light Bulgarian stems, without stop words.", stopList: .bulgarian,
        filters: { [LowercaseFilter(), $0, BulgarianStemmer()] })
    private static let czech = Self(
        name: "czech", summary: "Light Czech stems, without stop words.", stopList: .czech,
        filters: { [LowercaseFilter(), $0, CzechStemmer()] })
    private static let galician = Self(
        name: "galician", summary: "Galician stems, without stop words.", stopList: .galician,
        filters: { [LowercaseFilter(), $0, GalicianStemmer()] })
    private static let indonesian = Self(
        name: "indonesian", summary: "Indonesian stems, without stop words.", stopList: .indonesian,
        filters: { [LowercaseFilter(), $0, IndonesianStemmer()] })
    private static let latvian = Self(
        name: "latvian", summary: "Light Latvian stems, without stop words.", stopList: .latvian,
        filters: { [LowercaseFilter(), $0, LatvianStemmer()] })
    private static let portuguese = Self(
        name: "portuguese", summary: "Light Portuguese stems, without stop words.", stopList: .portuguese,
        filters: { [LowercaseFilter(), $0, PortugueseStemmer()] })
    private static let spanish = Self(
        name: "spanish", summary: "Light Spanish stems, without stop words.", stopList: .spanish,
        filters: { [LowercaseFilter(), $0, SpanishStemmer()] })

    // MARK: With elision

    private static let catalan = Self(
        name: "catalan", summary: "Catalan stems, without elided articles and stop words.", stopList: .catalan,
        filters: { [ElisionFilter.catalan, LowercaseFilter(), $0, SnowballFilter("catalan")] },
        normalizers: { [ElisionFilter.catalan, LowercaseFilter()] })
    private static let french = Self(
        name: "french", summary: "Light French stems, without elided articles and stop words.", stopList: .french,
        filters: { [ElisionFilter.french, LowercaseFilter(), $0, FrenchStemmer()] },
        normalizers: { [ElisionFilter.french, LowercaseFilter()] })
    private static let irish = Self(
        name: "irish", summary: "Irish stems, without elided particles and stop words.", stopList: .irish,
        filters: { [IrishPrefixFilter(), ElisionFilter.irish, IrishLowercaseFilter(), $0, SnowballFilter("irish")] },
        normalizers: { [ElisionFilter.irish, IrishLowercaseFilter()] })
    private static let italian = Self(
        name: "italian", summary: "Light Italian stems, without elided articles and stop words.", stopList: .italian,
        filters: { [ElisionFilter.italian, LowercaseFilter(), $0, ItalianStemmer()] },
        normalizers: { [ElisionFilter.italian, LowercaseFilter()] })

    // MARK: With rules of spelling

    /// Snowball 3 gave the name `dutch` to another algorithm, and calls this one `dutch_porter`.
    private static let dutch = Self(
        name: "dutch", summary: "Dutch stems, without stop words.", stopList: .dutch,
        filters: { [LowercaseFilter(), $0, DutchPluralFilter(), SnowballFilter("dutch_porter", "dutch")] })
    private static let german = Self(
        name: "german", summary: "Light German stems, without stop words. ä, ae and a are alike.", stopList: .german,
        filters: { [LowercaseFilter(), $0, GermanSpellingFilter(), GermanStemmer()] },
        normalizers: { [LowercaseFilter(), GermanSpellingFilter()] })
    private static let greek = Self(
        name: "greek", summary: "Greek stems, without accents and stop words.", stopList: .greek,
        filters: { [LowercaseFilter(), Substitutions.greek, $0, GreekStemmer()] },
        normalizers: { [LowercaseFilter(), Substitutions.greek] })
    private static let serbian = Self(
        name: "serbian", summary: "Serbian stems in plain Latin letters, without stop words.", stopList: .serbian,
        filters: { [LowercaseFilter(), $0, SnowballFilter("serbian"), Substitutions.serbian] })
    private static let turkish = Self(
        name: "turkish", summary: "Turkish stems, without stop words and what follows an apostrophe.",
        stopList: .turkish,
        filters: { [TurkishApostropheFilter(), TurkishLowercaseFilter(), $0, SnowballFilter("turkish")] },
        normalizers: { [TurkishLowercaseFilter()] })

    // MARK: In Arabic script

    private static let arabic = Self(
        name: "arabic", summary: "Light Arabic stems, without vowel marks and stop words.", stopList: .arabic,
        filters: { [LowercaseFilter(), DigitFoldingFilter(), $0, Substitutions.arabic, ArabicStemmer()] },
        normalizers: { [LowercaseFilter(), DigitFoldingFilter(), Substitutions.arabic] })
    private static let persian = Self(
        name: "persian", summary: "Persian words in one spelling, without stop words.", stopList: .persian,
        tokenizer: { PersianTokenizer() },
        filters: { persianSpelling() + [$0] },
        normalizers: persianSpelling)
    private static let sorani = Self(
        name: "sorani", summary: "Light stems of Sorani Kurdish, without stop words.", stopList: .sorani,
        filters: { soraniSpelling() + [$0, SoraniStemmer()] },
        normalizers: soraniSpelling)

    // MARK: In the scripts of India

    private static let hindi = Self(
        name: "hindi", summary: "Light Hindi stems in one spelling, without stop words.", stopList: .hindi,
        filters: { indicSpelling() + [Substitutions.hindi, $0, HindiStemmer()] },
        normalizers: { indicSpelling() + [Substitutions.hindi] })
    private static let nepali = Self(
        name: "nepali", summary: "Nepali stems, without stop words.", stopList: .nepali,
        filters: { indicSpelling() + [$0, SnowballFilter("nepali")] },
        normalizers: indicSpelling)
    private static let tamil = Self(
        name: "tamil", summary: "Tamil stems, without stop words.", stopList: .tamil,
        filters: { indicSpelling() + [$0, SnowballFilter("tamil")] },
        normalizers: indicSpelling)

    // MARK: Shared parts

    /// For a language whose name, in lower case, is both the analyzer's and that of Snowball's algorithm.
    private static func snowball(_ language: String, _ stopList: StopList) -> Self {
        let name = language.lowercased()
        return Self(
            name: name, summary: "\(language) stems, without stop words.", stopList: stopList,
            filters: { [LowercaseFilter(), $0, SnowballFilter(name)] })
    }

    private static func persianSpelling() -> [any TokenFilter] {
        [LowercaseFilter(), DigitFoldingFilter(), Substitutions.arabic, Substitutions.persian]
    }

    private static func soraniSpelling() -> [any TokenFilter] {
        [SoraniSpellingFilter(), LowercaseFilter(), DigitFoldingFilter()]
    }

    private static func indicSpelling() -> [any TokenFilter] {
        [LowercaseFilter(), DigitFoldingFilter(), Substitutions.indic]
    }
}
