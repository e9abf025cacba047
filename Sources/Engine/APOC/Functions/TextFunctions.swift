internal import GraphModel
internal import MartletText
internal import ProcedureAPI

/// `apoc.text.*` without regular expressions.
enum TextFunctions {
    static let all = composing + cases.map { $0.adding(.splitsStrings) } + encodings + [random]

    private static let composing: [UserFunction] = [
        UserFunction(
            "apoc.text.join", [.strings("texts"), .string("delimiter")], .string,
            "Strings with a delimiter between them."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull { return .null }
            let (texts, delimiter) = (try arguments.list(0), try arguments.string(1))
            try context.requireRoom(forValueOf: texts.count * delimiter.utf8.count)
            return .string(texts.map(\.javaText).joined(separator: delimiter))
        },
        UserFunction(
            "apoc.text.format", [.string("text"), .list("params"), .string("language", "en")], .string,
            traits: .splitsStrings,
            "A string with values in the place of %s, %d, %f and the like, as Java formats them."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull { return arguments[0] }
            let formatter = JavaFormatter(arguments, context, symbols: try .of(arguments, 2, context))
            return .string(try formatter.format(arguments.string(0), arguments.list(1)))
        },
        UserFunction("apoc.text.repeat", [.string("item"), .integer("count")], .string, "A string several times.") {
            context, arguments throws(GraphError) in
            let text = try arguments.string(0)
            return .string(String(repeating: text, count: try repetitions(of: text, context, arguments)))
        },
        padding("lpad", atEnd: false), padding("rpad", atEnd: true),
        UserFunction(
            "apoc.text.indexOf", [.string("text"), .string("lookup"), .integer("from", 0), .integer("to", -1)],
            .integer, "The first index of a string in another, or -1."
        ) { _, arguments throws(GraphError) in
            if arguments[1].isNull { return .integer(-1) }
            let (text, part, end) = (
                Array(try arguments.string(0).utf16), Array(try arguments.string(1).utf16), try arguments.integer(3)
            )
            let start = try arguments.integer(2)
            if end != -1, end <= max(0, start) { return .integer(-1) }
            let searched = text.prefix(end == -1 ? .max : Int(end)).dropFirst(max(0, Int(start)))
            return .count(part.isEmpty ? searched.startIndex : searched.places(of: part).next() ?? -1)
        },
        UserFunction(
            "apoc.text.indexesOf", [.string("text"), .string("lookup"), .integer("from", 0), .integer("to", -1)], .list,
            "All indexes from `from` and below `to` at which a string begins in another. They may overlap."
        ) { context, arguments throws(GraphError) in
            let text = Array(try arguments.string(0).utf16)
            let part = Array(try arguments.stringOrEmpty(1).utf16)
            let end = try arguments.integer(3)
            let searched = text.dropFirst(max(0, Int(try arguments.integer(2))))
            var meter = context.makeMeter()
            var places: [Value] = []
            if part.isEmpty { return .list([]) }
            for place in searched.places(of: part) {
                guard end == -1 || place < end else { break }
                try meter.add(2 * ValueFootprint.element)
                places.append(.count(place))
            }
            return .list(places)
        },
        UserFunction(
            "apoc.text.slug", [.string("text"), .string("delimiter", "-")], .string, traits: .splitsStrings,
            "A string with a delimiter in the place of each run of other characters than letters, digits and `_`."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull { return .null }
            let words = try WordCase(context: context).slugWords(arguments.string(0))
            let delimiter = try arguments.string(1)
            try context.requireRoom(forValueOf: words.count * delimiter.utf8.count)
            return .string(words.joined(separator: delimiter))
        },
    ]

    private static let cases: [UserFunction] = [
        mapping("capitalize", "A string with a capital first letter.", WordCase.capitalized),
        mappingWords("capitalizeAll", "A string with a capital first letter in each word.", WordCase.allCapitalized),
        mapping("decapitalize", "A string with a small first letter.", WordCase.decapitalized),
        mappingWords("decapitalizeAll", "A string with a small first letter in each word.", WordCase.allDecapitalized),
        mappingPieces("swapCase", "A string with small and capital letters exchanged.") {
            $0.map(withOtherCase).joined()
        },
        mappingWords("camelCase", "A string in camelCase.", WordCase.camel),
        mappingWords("upperCamelCase", "A string in UpperCamelCase.", WordCase.upperCamel),
        mappingWords("snakeCase", "The words of a string in lower case, with hyphens between them.", WordCase.snake),
        mappingWords("toUpperCase", "A string in UPPER_CASE.", WordCase.constant),
        mappingPieces("clean", "The letters and digits of a string, in lower case and without accents.", clean),
        UserFunction(
            "apoc.text.compareCleaned", [.string("text1"), .string("text2")], .boolean, traits: .takesNull,
            "Whether two strings are equal after `apoc.text.clean`."
        ) { context, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return .boolean(false) }
            let first = try mapped(arguments.string(0), context, clean)
            return .boolean(codeUnitsEqual(first, try mapped(arguments.string(1), context, clean)))
        },
    ]

    private static let encodings: [UserFunction] = [
        mapping("base64Encode", "A string in Base64.") { Base64.encode(Array($0.utf8)) },
        UserFunction("apoc.text.base64Decode", [.string("text")], .string, "The string that Base64 encodes.") {
            _, arguments throws(GraphError) in .string(String(decoding: try base64Decoded(arguments), as: UTF8.self))
        },
        UserFunction("apoc.text.base64UrlEncode", [.string("url")], .string, "A string in the Base64 of URLs.") {
            _, arguments throws(GraphError) in
            let text = Base64.encode(Array(try arguments.string(0).utf8))
            return .string(text.replacingScalar("+", with: "-").replacingScalar("/", with: "_"))
        },
        UserFunction(
            "apoc.text.base64UrlDecode", [.string("url")], .string, "The string that the Base64 of URLs encodes."
        ) { _, arguments throws(GraphError) in
            .string(String(decoding: try base64Decoded(arguments, isForURL: true), as: UTF8.self))
        },
        mappingPieces("urlencode", "A string as HTML forms encode it.") {
            percentEncoded($0).replacing("%20", with: "+").replacing("%2A", with: "*").replacing("~", with: "%7E")
        },
        UserFunction("apoc.text.urldecode", [.string("text")], .string, "The string that an HTML form encodes.") {
            _, arguments throws(GraphError) in
            let encoded = try arguments.string(0).replacingScalar("+", with: " ")
            guard let text = try? percentDecoded(encoded[...]) else {
                throw arguments.invalid("the text is not percent-encoded UTF-8")
            }
            return .string(text)
        },
    ]

    private static let random = UserFunction(
        "apoc.text.random", [.integer("length"), .string("valid", "A-Za-z0-9")], .string,
        traits: [.volatile, .takesShortStrings],
        "A random string of some characters, or of the ranges A-Z, a-z and 0-9."
    ) { context, arguments throws(GraphError) in
        let ranges = ["A-Z": "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "a-z": "abcdefghijklmnopqrstuvwxyz", "0-9": "0123456789"]
        let alphabet = Array(
            ranges.reduce(try arguments.string(1)) { $0.replacing($1.key, with: $1.value) }.unicodeScalars)
        if alphabet.isEmpty { throw arguments.invalid("`valid` has no characters") }
        let length = try arguments.count(0)
        try requireRoom(for: length, copiesOf: String(alphabet.max() ?? " "), context, arguments)
        var text = ""
        for _ in 0..<length {
            try context.step(1)
            text.unicodeScalars.append(alphabet[.random(in: alphabet.indices)])
        }
        return .string(text)
    }

    private static func mapping(_ name: String, _ summary: String, _ body: @escaping @Sendable (String) -> String)
        -> UserFunction
    {
        UserFunction("apoc.text.\(name)", [.string("text")], .string, summary) { _, arguments throws(GraphError) in
            .string(body(try arguments.string(0)))
        }
    }

    private static func mappingWords(
        _ name: String, _ summary: String,
        _ method: @escaping @Sendable (WordCase) -> (String) throws(GraphError) -> String
    ) -> UserFunction {
        UserFunction("apoc.text.\(name)", [.string("text")], .string, summary) {
            context, arguments throws(GraphError) in
            .string(try method(WordCase(context: context))(arguments.string(0)))
        }
    }

    private static func mappingPieces(_ name: String, _ summary: String, _ body: @escaping @Sendable (String) -> String)
        -> UserFunction
    {
        UserFunction("apoc.text.\(name)", [.string("text")], .string, summary) {
            context, arguments throws(GraphError) in .string(try mapped(arguments.string(0), context, body))
        }
    }

    /// For a mapping that treats each character by itself. The query may end between two pieces of a long string.
    private static func mapped(_ text: String, _ context: any ProcedureContext, _ body: (String) -> String)
        throws(GraphError) -> String
    {
        let pieceCharacterCount = 16_384
        var rest = text[...]
        var result = ""
        while !rest.isEmpty {
            let piece = rest.prefix(pieceCharacterCount)
            result += body(String(piece))
            rest = rest[piece.endIndex...]
            if !rest.isEmpty { try context.check() }
        }
        return result
    }

    /// Of the first argument. Its padding may be missing.
    static func base64Decoded(_ arguments: Arguments, isForURL: Bool = false) throws(GraphError) -> [UInt8] {
        var text = try arguments.string(0)
        if isForURL { text = text.replacingScalar("-", with: "+").replacingScalar("_", with: "/") }
        let padding = text.utf8.last == UInt8(ascii: "=") ? "" : String(repeating: "=", count: -text.utf8.count & 3)
        guard let bytes = Base64.decode(text + padding) else { throw arguments.invalid("the text is not Base64") }
        return bytes
    }

    private static func padding(_ name: String, atEnd: Bool) -> UserFunction {
        UserFunction(
            "apoc.text.\(name)", [.string("text"), .integer("count"), .string("delimiter", " ")], .string,
            "A string filled up to a width at its \(atEnd ? "end" : "start")."
        ) { context, arguments throws(GraphError) in
            let filler = try arguments.string(2).unicodeScalars.first ?? " "
            return .string(
                try arguments.string(0).padded(
                    to: repetitions(of: String(filler), context, arguments), with: filler, atEnd: atEnd))
        }
    }

    /// The second argument, if there is room for so many copies; 0 for a negative number.
    private static func repetitions(of text: String, _ context: any ProcedureContext, _ arguments: Arguments)
        throws(GraphError) -> Int
    {
        let count = max(0, Int(try arguments.integer(1)))
        try requireRoom(for: count, copiesOf: text, context, arguments)
        return count
    }

    static func requireRoom(
        for count: Int, copiesOf text: String, _ context: any ProcedureContext, _ arguments: Arguments
    )
        throws(GraphError)
    {
        guard count <= (1 << 28) / max(1, text.utf8.count) else {
            throw arguments.invalid("a count of \(count) makes more than 256 MiB")
        }
        try context.requireRoom(forValueOf: count * text.utf8.count)
    }

    /// A letter stays if its capital would be several, as that of ß is.
    private static func withOtherCase(_ character: Character) -> String {
        let other = character.isUppercase ? character.lowercased() : character.uppercased()
        return other.count == 1 ? other : String(character)
    }

    private static func clean(_ text: String) -> String {
        let spellings: [Character: String] = ["ä": "ae", "ö": "oe", "ü": "ue", "ß": "ss"]
        // Hashing a character sorts its marks, in quadratic time. None of these has more than one.
        let spelt = text.lowercased().map { ($0.unicodeScalars.count <= 2 ? spellings[$0] : nil) ?? String($0) }
        let scalars = Normalizer.normalize(spelt.joined(), .nfd).unicodeScalars
        return String(scalars.filter { Character($0).isLetter || Character($0).isNumber })
    }
}

extension ArraySlice<UInt16> {
    /// Where a part that is not empty begins, in ascending order. It takes linear time (Knuth, Morris and Pratt, 1977).
    fileprivate func places(of part: [UInt16]) -> AnyIterator<Int> {
        // For each beginning of the part, the length of the longest shorter one that also ends it.
        var borders = [Int](repeating: 0, count: part.count)
        func extend(_ length: Int, by unit: UInt16) -> Int {
            var length = length
            while length > 0, part[length] != unit { length = borders[length - 1] }
            return part[length] == unit ? length + 1 : 0
        }
        for index in part.indices.dropFirst() { borders[index] = extend(borders[index - 1], by: part[index]) }

        var matchedCount = 0
        var rest = indices
        return AnyIterator {
            while let index = rest.popFirst() {
                matchedCount = extend(matchedCount, by: self[index])
                guard matchedCount == part.count else { continue }
                matchedCount = borders[matchedCount - 1]
                return index + 1 - part.count
            }
            return nil
        }
    }
}
