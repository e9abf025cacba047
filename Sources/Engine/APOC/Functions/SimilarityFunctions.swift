internal import GraphModel
internal import ProcedureAPI

/// The functions of `apoc.text.*` that say how alike strings are. As in Java, they count UTF-16 code units.
enum SimilarityFunctions {
    private typealias Units = [UInt16]

    static let all: [UserFunction] = [
        distance, distance.named("apoc.text.levenshteinDistance"),
        comparing("levenshteinSimilarity", .float, "The Levenshtein distance as a similarity from 0 to 1.") {
            a, b, context throws(GraphError) in
            let longest = max(a.count, b.count, 1)
            return .float(Double(longest - (try editCount(a, b, context))) / Double(longest))
        },
        comparing("fuzzyMatch", .boolean, "Whether two strings differ by a typing error at most.") {
            a, b, context throws(GraphError) in
            let allowedEditCount = a.count < 3 ? 0 : a.count < 5 ? 1 : 2
            return .boolean(try editCount(a, b, context) <= allowedEditCount)
        },
        comparing("hammingDistance", .integer, "At how many places two strings of one length differ.") {
            a, b, _ throws(GraphError) in
            guard a.count == b.count else {
                throw GraphError(
                    .argumentError,
                    "apoc.text.hammingDistance: the lengths are \(a.count) and \(b.count), and must be equal")
            }
            return .count(zip(a, b).count { $0 != $1 })
        },
        comparing(
            "jaroWinklerDistance", .float,
            "The Jaro–Winkler distance: 0 for equal strings, 1 for those with nothing in common."
        ) {
            a, b, context throws(GraphError) in .float(1 - (try jaroWinklerSimilarity(a, b, context)))
        },
        UserFunction(
            "apoc.text.sorensenDiceSimilarity", [.string("text1"), .string("text2"), .string("languageTag", "en")],
            .float,
            "The share of pairs of letters that two strings have in common, in any case."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull || arguments[2].isNull { return .null }
            if ["tr", "az", "lt"].contains(try arguments.string(2).prefix(2).lowercased()) {
                context.warn("\(arguments.name) ignores `languageTag`, and makes capitals as in English.")
            }
            return .float(try diceSimilarity(arguments.string(0), arguments.string(1), context))
        },
        UserFunction(
            "apoc.text.phonetic", [.string("text")], .string, "The American Soundex codes of the words of a string."
        ) {
            context, arguments throws(GraphError) in
            let words = try arguments.string(0).unicodeScalars.split {
                !$0.isASCII || !($0.isLetter || $0.isDigit || $0 == "_")
            }
            try context.step(words.count)
            return .string(words.map { soundex(String($0)) }.joined())
        },
    ]

    static let phoneticDelta: UserProcedure = UserProcedure(
        "apoc.text.phoneticDelta", [.string("text1"), .string("text2")],
        gives: ["phonetic1": .string, "phonetic2": .string, "delta": .integer],
        "The Soundex codes of two strings, and at how many of their four places they agree."
    ) { _, arguments throws(GraphError) in
        let first = soundex(try arguments.stringOrEmpty(0))
        let second = soundex(try arguments.stringOrEmpty(1))
        let agreeingCount = zip(first, second).count { $0 == $1 }
        return [
            [
                arguments[0].isNull ? .null : .string(first), arguments[1].isNull ? .null : .string(second),
                .count(agreeingCount),
            ]
        ]
    }

    private static let distance = comparing("distance", .integer, "The Levenshtein distance of two strings.") {
        a, b, context throws(GraphError) in .count(try editCount(a, b, context))
    }

    private static func comparing(
        _ name: String, _ result: SignatureType, _ summary: String,
        _ body: @escaping @Sendable (Units, Units, any ProcedureContext) throws(GraphError) -> Value
    ) -> UserFunction {
        UserFunction("apoc.text.\(name)", [.string("text1"), .string("text2")], result, summary) {
            context, arguments throws(GraphError) in
            if arguments[1].isNull { return .null }
            return try body(Array(arguments.string(0).utf16), Array(arguments.string(1).utf16), context)
        }
    }

    private static func editCount(_ a: Units, _ b: Units, _ context: any ProcedureContext) throws(GraphError) -> Int {
        try levenshteinDistance(a, b) { cellCount throws(GraphError) in try context.step(cellCount) }
    }

    /// Two units match if they are equal and near each other. The Jaro similarity is the mean of the matched share of each
    /// string and of the share of matches that are in order. Winkler raises a high one for a common prefix.
    private static func jaroWinklerSimilarity(_ a: Units, _ b: Units, _ context: any ProcedureContext)
        throws(GraphError) -> Double
    {
        if a == b { return 1 }
        let shorter = a.count > b.count ? b : a
        let longer = a.count > b.count ? a : b
        let reach = max(longer.count / 2 - 1, 0)
        var isMatched = [Bool](repeating: false, count: longer.count)
        var matched: Units = []
        for (index, unit) in shorter.enumerated() {
            let window = max(index - reach, 0)..<min(index + reach + 1, longer.count)
            try context.step(window.count)
            guard let partner = window.first(where: { !isMatched[$0] && longer[$0] == unit }) else { continue }
            isMatched[partner] = true
            matched.append(unit)
        }
        if matched.isEmpty { return 0 }
        let partners = longer.indices.filter { isMatched[$0] }.map { longer[$0] }
        let transpositionCount = Double(zip(matched, partners).count { $0 != $1 }) / 2
        let count = Double(matched.count)
        let jaro = (count / Double(a.count) + count / Double(b.count) + (count - transpositionCount) / count) / 3

        let boostThreshold = 0.7
        let prefixLengthMaximum = 4
        let prefixWeight = 0.1
        let prefixLength = zip(a, b).prefix(prefixLengthMaximum).prefix { $0 == $1 }.count { _ in true }
        return jaro < boostThreshold ? jaro : jaro + prefixWeight * Double(prefixLength) * (1 - jaro)
    }

    /// A pair counts as often as both strings have it. Pairs do not reach across white space.
    private static func diceSimilarity(_ first: String, _ second: String, _ context: any ProcedureContext)
        throws(GraphError) -> Double
    {
        let words = [first, second].map {
            $0.uppercased().split(whereSeparator: \.isWhitespace).map { Array($0.utf16) }
        }
        if words[0] == words[1] { return 1 }
        let pairs = words.map {
            $0.flatMap { word in zip(word, word.dropFirst()).map { UInt32($0) << 16 | UInt32($1) } }
        }
        let pairCount = pairs[0].count + pairs[1].count
        try context.step(pairCount)
        var unmatched = Dictionary(pairs[0].map { ($0, 1) }, uniquingKeysWith: +)
        var commonCount = 0
        for pair in pairs[1] where unmatched[pair, default: 0] > 0 {
            unmatched[pair, default: 0] -= 1
            commonCount += 1
        }
        return pairCount == 0 ? 0 : Double(2 * commonCount) / Double(pairCount)
    }

    /// The first letter, and three digits for the consonants behind it. Neighbours with one digit count once, also across H and W.
    private static func soundex(_ word: String) -> String {
        let digitsOfAlphabet = Array("01230120022455012623010202".utf8)
        let vowel = UInt8(ascii: "0")
        let codeLength = 4
        let letters = word.uppercased().utf8.filter { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
        guard let first = letters.first else { return "" }
        func digit(_ letter: UInt8) -> UInt8 { digitsOfAlphabet[Int(letter - UInt8(ascii: "A"))] }
        var code = [first]
        var previous = digit(first)
        for letter in letters.dropFirst() where code.count < codeLength && !"HW".utf8.contains(letter) {
            if digit(letter) != vowel, digit(letter) != previous { code.append(digit(letter)) }
            previous = digit(letter)
        }
        return String(decoding: code, as: UTF8.self).padded(to: codeLength, with: "0", atEnd: true)
    }
}
