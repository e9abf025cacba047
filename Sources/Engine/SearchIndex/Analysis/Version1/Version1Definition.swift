/// What an analyzer of version 1 does. Stored indexes depend on these definitions, so none may change.
struct Version1Definition: Sendable {
    enum Tokenizer { case words, cjkBigrams, letters, whitespace, addresses, keyword }

    let name: String
    let summary: String
    var tokenizer = Tokenizer.words
    var lowercases = true
    var dropsStopWords = false
    var foldsAccents = false
    /// Snowball's name of the algorithm.
    var stemmer: String?

    static let englishStopWords = """
        a an and are as at be but by for if in into is it no not of on or such that the their then there these they this to \
        was will with
        """.split(separator: " ").map(String.init)

    private static let languages = """
        arabic armenian basque catalan danish dutch finnish french german greek hindi hungarian indonesian irish italian \
        lithuanian nepali norwegian portuguese romanian russian serbian spanish swedish tamil turkish
        """.split(separator: " ").map(String.init)

    static let all: [Self] = [
        [
            Self(name: "standard-no-stop-words", summary: "Words in lower case. The default."),
            Self(
                name: "standard-folding", summary: "Like standard, without accents.", dropsStopWords: true,
                foldsAccents: true),
            Self(name: "simple", summary: "Runs of letters in lower case.", tokenizer: .letters),
            Self(
                name: "stop", summary: "Like simple, without English stop words.", tokenizer: .letters,
                dropsStopWords: true),
            Self(name: "keyword", summary: "The whole string, unchanged.", tokenizer: .keyword, lowercases: false),
            Self(
                name: "cjk", summary: "Like standard, with bigrams of Chinese, Japanese and Korean.",
                tokenizer: .cjkBigrams, dropsStopWords: true),
            Self(
                name: "english", summary: "Like standard, with Porter's stems.", dropsStopWords: true, stemmer: "porter"
            ),
            Self(name: "brazilian", summary: "Like portuguese.", stemmer: "portuguese"),
        ],
        ["standard", "classic"].map {
            Self(name: $0, summary: "Words in lower case, without English stop words.", dropsStopWords: true)
        },
        ["whitespace", "unicode_whitespace"].map {
            Self(
                name: $0, summary: "What stands between white space, unchanged.", tokenizer: .whitespace,
                lowercases: false)
        },
        ["url_or_email", "url", "email"].map {
            Self(
                name: $0, summary: "Like standard, but URLs and e-mail addresses stay whole.", tokenizer: .addresses,
                dropsStopWords: true)
        },
        languages.map { Self(name: $0, summary: "Snowball's stems for this language.", stemmer: $0) },
    ].flatMap(\.self)
}
