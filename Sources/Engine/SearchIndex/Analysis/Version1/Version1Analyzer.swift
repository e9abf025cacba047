internal import MartletText

/// The analysis of the indexes that 0.3.0 created.
final class Version1Analyzer: Analysis {
    private static let stopWords = Set(Version1Definition.englishStopWords.map { Array($0.utf8) })
    /// Letters that have no decomposition.
    private static let foldings: [Unicode.Scalar: String] = [
        "ß": "ss", "æ": "ae", "œ": "oe", "ø": "o", "đ": "d", "ð": "d", "þ": "th", "ł": "l", "ı": "i", "’": "'",
    ]

    private let definition: Version1Definition
    private let stemmer: Stemmer?
    private var text: [Unicode.Scalar] = []
    private var term: [UInt8] = []

    /// nil when there is none of this name, or the system lacks its stemmer.
    init?(named name: String) {
        guard let known = Version1Definition.all.first(where: { $0.name == name }) else { return nil }
        stemmer = known.stemmer.flatMap(Stemmer.init)
        guard (known.stemmer == nil) == (stemmer == nil) else { return nil }
        definition = known
    }

    var restartsAfterBlanks: Bool { definition.tokenizer != .keyword }
    var usesSnowball: Bool { stemmer != nil }
    var usesNormalForms: Bool { definition.foldsAccents || definition.tokenizer == .cjkBigrams }

    func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void) {
        load(string)
        forEachToken { range in
            defer { position += 1 }
            term.removeAll(keepingCapacity: true)
            for index in range {
                if text[index].isASCII { term.append(UInt8(text[index].value)) } else { term += text[index].utf8 }
            }
            if definition.dropsStopWords, term.count <= 5, Self.stopWords.contains(term) { return }
            if stemmer != nil { dropClitics(of: text[range]) }
            stemmer?.stem(&term)
            body(term, position)
        }
    }

    func normalized(_ string: String) -> String {
        load(string)
        return String(String.UnicodeScalarView(text))
    }

    private func load(_ string: String) {
        let form: Normalizer.Form? = definition.foldsAccents ? .nfkd : definition.tokenizer == .cjkBigrams ? .nfkc : nil
        text.removeAll(keepingCapacity: true)
        for var scalar in (form.map { Normalizer.normalize(string, $0) } ?? string).unicodeScalars {
            if definition.lowercases, scalar.value &- 0x41 < 26 {
                scalar = Unicode.Scalar(UInt8(scalar.value + 32))
            } else if definition.lowercases, !scalar.isASCII, scalar.properties.changesWhenLowercased {
                scalar = scalar.properties.lowercaseMapping.unicodeScalars.first ?? scalar
            }
            if !definition.foldsAccents || scalar.isASCII {
                text.append(scalar)
            } else if !(0x300...0x36F).contains(scalar.value) {
                text += (Self.foldings[scalar] ?? String(scalar)).unicodeScalars
            }
        }
    }

    /// English possessives, and elided articles such as that of `l'eau`.
    private func dropClitics(of word: ArraySlice<Unicode.Scalar>) {
        guard let mark = word.lastIndex(where: { $0 == "'" || $0 == "’" }) else { return }
        switch definition.name {
        case "english" where mark == word.endIndex - 2 && word.last == "s": term = word[..<mark].flatMap(\.utf8)
        case "french", "italian", "catalan":
            if mark - word.startIndex <= 4 { term = word[(mark + 1)...].flatMap(\.utf8) }
        default: break
        }
    }

    private func forEachToken(_ body: (Range<Int>) -> Void) {
        switch definition.tokenizer {
        case .keyword: body(text.indices)
        case .words: WordBreaker.forEachWord(in: text, body)
        case .letters: for run in text.split(whereSeparator: { !$0.properties.isAlphabetic }) { body(run.indices) }
        case .whitespace: for run in text.split(whereSeparator: \.properties.isWhitespace) { body(run.indices) }
        case .cjkBigrams: forEachBigram(body)
        case .addresses:
            for run in text.split(whereSeparator: \.properties.isWhitespace) {
                var words: [Range<Int>] = []
                WordBreaker.forEachWord(in: Array(run)) {
                    words.append(run.startIndex + $0.lowerBound..<run.startIndex + $0.upperBound)
                }
                let isAddress = run.contains("@") || run.firstRange(of: "://".unicodeScalars) != nil
                if isAddress, let last = words.last {
                    body(words[0].lowerBound..<last.upperBound)
                } else {
                    words.forEach(body)
                }
            }
        }
    }

    private func forEachBigram(_ body: (Range<Int>) -> Void) {
        var run = 0..<0
        func flush() {
            if run.count == 1 { body(run) }
            for start in run.dropLast() { body(start..<start + 2) }
        }
        WordBreaker.forEachWord(in: text) { word in
            let isCJK = WordBreaker.isCJK(text[word.lowerBound])
            if isCJK, word.lowerBound == run.upperBound { return run = run.lowerBound..<word.upperBound }
            flush()
            run = isCJK ? word : 0..<0
            if !isCJK { body(word) }
        }
        flush()
    }
}
