internal import GraphModel
internal import MartletText
internal import ProcedureAPI

/// `apoc.coll.sortText`: the order of a dictionary. Letters count first, then accents, then case.
struct Collation {
    static let function: UserFunction = UserFunction(
        "apoc.coll.sortText", [.strings("coll"), .map("conf", .noOptions)], .list, traits: .takesNull,
        "Strings in the order of a dictionary. The option `locale` names its language."
    ) { context, arguments throws(GraphError) in
        let collation = try arguments.options(1, context) { options throws(GraphError) in try Collation(&options) }
        var meter = context.makeMeter()
        var keyed: [(key: [UInt32], text: String)] = []
        for text in try arguments.strings(0) {
            try meter.add(keyByteCountOfByte * text.utf8.count + ValueFootprint.container)
            keyed.append((collation.key(of: text), text))
        }
        return .strings(
            try SortFunctions.sorted(keyed, context) { $0.key.lexicographicallyPrecedes($1.key) }.map(\.text))
    }

    private static let keyByteCountOfByte: Int = 32
    /// By language, the letters that follow z.
    private static let alphabetEnds: [String: String] = [
        "en": "", "de": "", "fr": "", "it": "", "nl": "", "pt": "", "sv": "åäö", "fi": "åäö", "da": "æøå", "no": "æøå",
        "nb": "æøå",
    ]

    private let lastLetters: [Unicode.Scalar]

    private init(_ options: inout ProcedureOptions) throws(GraphError) {
        let language = String(try options.string("locale")?.prefix(while: \.isLetter) ?? "en").lowercased()
        let letters = Self.alphabetEnds[language]
        if letters == nil { options.warn("locale", "is unknown, so the order is the English one") }
        lastLetters = Array((letters ?? "").unicodeScalars)
    }

    /// The three levels one after the other, with a 0 between them.
    private func key(of text: String) -> [UInt32] {
        var letters: [UInt32] = []
        var accents: [UInt32] = []
        var cases: [UInt32] = []
        for scalar in Normalizer.normalize(text, .nfc).unicodeScalars {
            cases.append(scalar.properties.isUppercase ? 2 : 1)
            let small = scalar.properties.lowercaseMapping
            if let place = small.unicodeScalars.first.flatMap(lastLetters.firstIndex) {
                letters.append(UInt32(UInt8(ascii: "z")) + 1 + UInt32(place))
                accents.append(1)
                continue
            }
            for part in Normalizer.normalize(small, .nfd).unicodeScalars {
                let isAccent = part.properties.generalCategory == .nonspacingMark
                if !isAccent, !part.properties.isWhitespace { letters.append(max(1, part.value)) }
                accents.append(isAccent ? part.value : 1)
            }
        }
        return letters + [0] + accents + [0] + cases
    }
}
