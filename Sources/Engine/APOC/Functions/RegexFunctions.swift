internal import GraphModel
internal import MartletText
package import ProcedureAPI

/// `apoc.text.*` with regular expressions.
package enum RegexFunctions {
    static let all: [UserFunction] = [
        replace, replace.named("apoc.text.regreplace"),
        UserFunction(
            "apoc.text.split", [.string("text"), .string("regex"), .integer("limit", 0)], .strings,
            "The parts of a string between the matches of a regular expression."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull || arguments[2].isNull { return .null }
            let (text, limit) = (Array(try arguments.string(0).unicodeScalars), try arguments.integer(2))
            var (parts, end) = ([String](), 0)
            try expression(arguments).forEachMatch(in: arguments.string(0), context) { match, _ in
                guard match.upperBound > 0, limit <= 0 || parts.count < limit - 1 else { return }
                parts.append(string(text[end..<match.lowerBound]))
                end = match.upperBound
            }
            parts.append(string(text[end...]))
            while limit == 0, end > 0, parts.last == "" { parts.removeLast() }
            return .strings(parts)
        },
        UserFunction(
            "apoc.text.regexGroups", [.string("text"), .string("regex")], .list, traits: .takesNull,
            "For each match of a regular expression, its text and that of its groups."
        ) { context, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return .list([]) }
            let text = Array(try arguments.string(0).unicodeScalars)
            var matches: [Value] = []
            try expression(arguments).forEachMatch(in: arguments.string(0), context) { match, groups in
                matches.append(.list(([match] + groups).map { $0.map { .string(string(text[$0])) } ?? .null }))
            }
            return .list(matches)
        },
        UserFunction(
            "apoc.text.regexGroupsByName", [.string("text"), .string("regex")], .list, traits: .takesNull,
            "For each match of a regular expression, its text as `group`, and its named groups as `matches`."
        ) { context, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return .list([]) }
            let text = Array(try arguments.string(0).unicodeScalars)
            let expression = try expression(arguments)
            let names = expression.groupNumbers.sorted { $0.value < $1.value }
            var meter = context.makeMeter()
            var matches: [Value] = []
            try expression.forEachMatch(in: arguments.string(0), context) { match, groups throws(GraphError) in
                let named: [MapEntry] = names.compactMap { name, number in
                    groups[number - 1].map { (name, .string(string(text[$0]))) }
                }
                let found = Value.map(["group": .string(string(text[match])), "matches": .map(MapValue(named))])
                try meter.add(found.byteCount)
                matches.append(found)
            }
            return .list(matches)
        },
    ]

    package static let replace: UserFunction =
        UserFunction(
            "apoc.text.replace", [.string("text"), .string("regex"), .string("replacement")], .string,
            "A string with the matches of a regular expression replaced; `$1` is a group."
        ) { context, arguments throws(GraphError) in
            if arguments[1].isNull || arguments[2].isNull { return .null }
            let (text, template) = (
                Array(try arguments.string(0).unicodeScalars), try arguments.string(2).unicodeScalars
            )
            var (result, end) = ([Unicode.Scalar](), 0)
            let expression = try expression(arguments)
            try expression.forEachMatch(in: arguments.string(0), context) {
                match, groups throws(GraphError) in
                result += text[end..<match.lowerBound]
                end = match.upperBound
                var rest = template[...]
                while let scalar = rest.popFirst() {
                    try context.requireRoom(forValueOf: 4 * result.count)
                    guard scalar == "$" else {
                        result.append(scalar == "\\" ? rest.popFirst() ?? scalar : scalar)
                        continue
                    }
                    guard let number = groupNumber(&rest, of: expression, groupCount: groups.count) else {
                        throw arguments.invalid("$ needs the number or {name} of a group; write \\$ for the sign")
                    }
                    if let range = number == 0 ? match : groups[number - 1] { result += text[range] }
                }
            }
            return .string(string(result + text[end...]))
        }

    /// Reads what follows a `$`: a name in braces, or as many digits as still give the number of a group.
    private static func groupNumber(
        _ rest: inout Substring.UnicodeScalarView, of expression: RegularExpression, groupCount: Int
    ) -> Int? {
        if rest.first == "{", let end = rest.firstIndex(of: "}") {
            defer { rest = rest[end...].dropFirst() }
            return expression.groupNumbers[String(rest[..<end].dropFirst())]
        }
        var number: Int?
        while let digit = rest.first.flatMap({ Int(String($0)) }), (number ?? 0) * 10 + digit <= groupCount {
            number = (number ?? 0) * 10 + digit
            rest.removeFirst()
        }
        return number
    }

    private static func expression(_ arguments: Arguments) throws(GraphError) -> RegularExpression {
        try RegularExpression(arguments.string(1), capturesAll: true)
    }

    private static func string(_ scalars: ArraySlice<Unicode.Scalar>) -> String {
        String(String.UnicodeScalarView(scalars))
    }
}
