/// Tables that unite the spellings of a language. Marks and right-to-left letters are given by number.
extension Substitutions {
    /// Removes the grave, acute, circumflex and diaeresis of the five vowels.
    static let vowelAccents = Self("à á â ä > a; è é ê ë > e; ì í î ï > i; ò ó ô ö > o; ù ú û ü > u")

    /// For text in lower case: removes tonos and dialytika, and gives sigma one form.
    static let greek = Self("ά > α; έ > ε; ή > η; ί ϊ ΐ > ι; ό > ο; ύ ϋ ΰ > υ; ώ > ω; ς > σ; \u{3A2} > ς")

    /// For Snowball's Serbian stems, which are in the Latin alphabet: removes the diacritics.
    static let serbian = Self("č ć > c; đ > dj; š > s; ž > z")

    /// After Leah Larkey, Lisa Ballesteros and Margaret Connell, "Light Stemming for Arabic Information Retrieval".
    ///
    /// Alef loses its madda or hamza, alef maksura becomes yeh, and teh marbuta heh. Tatweel and vowel marks go.
    static let arabic = Self(
        """
        \u{622} \u{623} \u{625} > \u{627}
        \u{649} > \u{64A}
        \u{629} > \u{647}
        \u{640} \u{64B} \u{64C} \u{64D} \u{64E} \u{64F} \u{650} \u{651} \u{652}
        """)

    /// Persian's forms of yeh, kaf and heh become Arabic's. The hamza above goes.
    static let persian = Self(
        """
        \u{6CC} \u{6D2} > \u{64A}
        \u{6A9} > \u{643}
        \u{6C0} \u{6C1} > \u{647}
        \u{654}
        """)

    /// After Prasad Pingali and Vasudeva Varma, "Word normalization in Indian languages", and Leah Larkey, Margaret
    /// Connell and Nasreen AbdulJaleel, "Hindi CLIR in Thirty Days".
    ///
    /// Line by line: nasals become the anusvara; nukta, virama and joiners go; consonants lose their nukta (two
    /// lines); vowels become short and plain (two lines), and so do their signs (two lines).
    static let hindi = Self(
        """
        \u{928}\u{94D} \u{901} > \u{902}
        \u{93C} \u{94D} \u{200C} \u{200D}
        \u{929} > न; \u{931} > र; \u{934} > ळ; \u{958} > क; \u{959} > ख; \u{95A} > ग
        \u{95B} > ज; \u{95C} > ड; \u{95D} > ढ; \u{95E} > फ; \u{95F} > य
        आ ॲ > अ; ई > इ; ऊ > उ; ॠ > ऋ; ॡ > ऌ
        ऍ ऎ ऐ > ए; ऑ ऒ औ > ओ
        \u{940} > \u{93F}; \u{942} > \u{941}; \u{944} > \u{943}; \u{963} > \u{962}
        \u{945} \u{946} \u{948} > \u{947}; \u{949} \u{94A} \u{94C} > \u{94B}
        """)
}
