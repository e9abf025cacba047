extension AnalyzerDefinition {
    /// Those that stem no language but English.
    static let general: [Self] = standards + runs + addresses + [classic, cjk, english, thai]

    private static let standards = [
        Self(
            name: "standard-no-stop-words", summary: "Words in lower case. The default.",
            filters: { _ in [LowercaseFilter()] }),
        Self(
            name: "standard", summary: "Words in lower case, without English stop words.", stopList: .english,
            filters: { [LowercaseFilter(), $0] }),
        Self(
            name: "standard-folding", summary: "Like standard, without accents.", stopList: .english,
            filters: { [ASCIIFoldingFilter(), LowercaseFilter(), $0] }),
    ]

    private static let runs = [
        Self(
            name: "simple", summary: "Runs of letters in lower case.", tokenizer: { RunTokenizer(members: .letters) },
            filters: { _ in [LowercaseFilter()] }),
        Self(
            name: "stop", summary: "Like simple, without English stop words.", stopList: .english,
            tokenizer: { RunTokenizer(members: .letters) }, filters: { [LowercaseFilter(), $0] }),
        Self(
            name: "whitespace", summary: "What stands between white space, unchanged. A no-break space joins.",
            tokenizer: { RunTokenizer(members: .notJavaWhitespace) }, filters: { _ in [] }, normalizers: { [] }),
        Self(
            name: "unicode_whitespace", summary: "What stands between Unicode's white space, unchanged.",
            tokenizer: { RunTokenizer(members: .notUnicodeWhitespace) }, filters: { _ in [] }, normalizers: { [] }),
        Self(
            name: "keyword", summary: "The whole string, unchanged.", tokenizer: { KeywordTokenizer() },
            filters: { _ in [] }, normalizers: { [] }),
    ]

    private static let addresses = ["url_or_email", "url", "email"].map { name in
        Self(
            name: name, summary: "Like standard, but URLs and e-mail addresses stay whole.", stopList: .english,
            tokenizer: { AddressTokenizer() }, filters: { [LowercaseFilter(), $0] })
    }

    private static let classic = Self(
        name: "classic",
        summary: "Like standard, by older rules that know acronyms, companies, e-mail addresses and product codes.",
        stopList: .english, tokenizer: { ClassicTokenizer() }, filters: { [ClassicFilter(), LowercaseFilter(), $0] })

    /// - Source of the stop words: Apache Lucene, Apache License 2.0.
    private static let cjk = Self(
        name: "cjk", summary: "Like standard, with bigrams of Chinese, Japanese and Korean.",
        stopList: StopList(
            """
            a and are as at be but by for if in into is it no not of on or s such t that the their then there these
            they this to was will with www
            """),
        tokenizer: { CJKTokenizer() }, filters: { [WidthFoldingFilter(), LowercaseFilter(), $0] },
        normalizers: { [WidthFoldingFilter(), LowercaseFilter()] })

    private static let english = Self(
        name: "english", summary: "Like standard, without possessives and with Porter's stems.", stopList: .english,
        filters: { [PossessiveFilter(), LowercaseFilter(), $0, PorterFilter()] })

    /// - Source of the stop words: Khampol Sukhum, Supot Nitsuwat and Choochart Haruechaiyasak, "Opinion Detection in
    ///   Thai Political News Columns Based on Subjectivity Analysis", as Apache Lucene has them (Apache License 2.0).
    private static let thai = Self(
        name: "thai", summary: "Thai words by a dictionary, without Thai stop words.",
        stopList: StopList(
            """
            ไว้ ไม่ ไป ได้ ให้ ใน โดย แห่ง แล้ว และ แรก แบบ แต่ เอง เห็น เลย เริ่ม เรา เมื่อ เพื่อ เพราะ เป็นการ
            เป็น เปิดเผย เปิด เนื่องจาก เดียวกัน เดียว เช่น เฉพาะ เคย เข้า เขา อีก อาจ อะไร ออก อย่าง อยู่ อยาก หาก
            หลาย หลังจาก หลัง หรือ หนึ่ง ส่วน ส่ง สุด สําหรับ ว่า วัน ลง ร่วม ราย รับ ระหว่าง รวม ยัง มี มาก มา
            พร้อม พบ ผ่าน ผล บาง น่า นี้ นํา นั้น นัก นอกจาก ทุก ที่สุด ที่ ทําให้ ทํา ทาง ทั้งนี้ ทั้ง ถ้า ถูก ถึง
            ต้อง ต่างๆ ต่าง ต่อ ตาม ตั้งแต่ ตั้ง ด้าน ด้วย ดัง ซึ่ง ช่วง จึง จาก จัด จะ คือ ความ ครั้ง คง ขึ้น ของ
            ขอ ขณะ ก่อน ก็ การ กับ กัน กว่า กล่าว
            """),
        tokenizer: { ThaiTokenizer() }, filters: { [LowercaseFilter(), DigitFoldingFilter(), $0] },
        normalizers: { [LowercaseFilter(), DigitFoldingFilter()] })
}
