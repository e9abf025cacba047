internal import Cryptography
internal import GraphModel
internal import ProcedureAPI

/// UUIDs in Base64, and the parts of a URL.
enum IdentifierFunctions {
    static let all: [UserFunction] = [
        UserFunction("apoc.create.uuidBase64", [], .string, traits: .volatile, "A random UUID in Base64.") {
            _, arguments throws(GraphError) in try base64(ofUUID: randomUUID(), arguments)
        },
        UserFunction(
            "apoc.create.uuidHexToBase64", [.string("uuid")], .string, traits: .takesShortStrings, "A UUID in Base64."
        ) { _, arguments throws(GraphError) in try base64(ofUUID: arguments.string(0), arguments) },
        UserFunction(
            "apoc.create.uuidBase64ToHex", [.string("base64Uuid")], .string, traits: .takesShortStrings,
            "The usual form of a UUID in Base64."
        ) { _, arguments throws(GraphError) in
            let bytes = try TextFunctions.base64Decoded(arguments)
            guard bytes.count == uuidByteCount else {
                throw arguments.invalid("a UUID has \(uuidByteCount) bytes, not \(bytes.count)")
            }
            let groups = [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { Crypto.hexadecimal(Array(bytes[$0])) }
            return .string(groups.joined(separator: "-"))
        },
        UserFunction("apoc.data.url", [.string("url")], .map, "The parts of a URL; null if it has no scheme.") {
            _, arguments throws(GraphError) in parts(ofURL: try arguments.string(0))
        },
    ]

    static let uuids: UserProcedure = UserProcedure(
        "apoc.create.uuids", [.integer("count")], Field.list(["row": .integer, "uuid": .string]), .read,
        "Some random UUIDs.",
        .stream { context, arguments, emit throws(GraphError) in
            for row in 0..<max(0, try arguments.integer(0)) {
                try context.step(1)
                guard try emit([.integer(row), .string(randomUUID())]) else { return }
            }
        })

    private static let uuidByteCount: Int = 16

    /// Without padding.
    private static func base64(ofUUID text: String, _ arguments: Arguments) throws(GraphError) -> Value {
        let characters = text.filter { $0 != "-" }
        let digits = characters.compactMap(\.hexDigitValue)
        guard digits.count == 2 * uuidByteCount, digits.count == characters.count else {
            throw arguments.invalid("'\(text.prefix(40))' is no UUID, which has 32 hexadecimal digits")
        }
        let bytes = (0..<uuidByteCount).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) }
        return .string(Base64.encode(bytes).filter { $0 != "=" })
    }

    /// - Source: RFC 3986, section 3.
    private static func parts(ofURL text: String) -> Value {
        typealias Scalars = Substring.UnicodeScalarView
        /// Takes what follows a sign off the end.
        func cut(_ rest: inout Scalars, at place: Scalars.Index?) -> Scalars? {
            guard let place else { return nil }
            defer { rest = rest[..<place] }
            return rest[place...].dropFirst()
        }
        func value(_ part: Scalars?) -> Value { part.map { .string(String($0)) } ?? .null }

        var scheme = text[...].unicodeScalars
        guard var rest = cut(&scheme, at: scheme.firstIndex(of: ":")), scheme.first?.isLetter == true,
            scheme.allSatisfy({ $0.isLetter || $0.isDigit || "+-.".unicodeScalars.contains($0) })
        else { return .null }
        let anchor = cut(&rest, at: rest.firstIndex(of: "#"))
        let query = cut(&rest, at: rest.firstIndex(of: "?"))
        var authority = rest.prefix(0)
        if rest.starts(with: "//".unicodeScalars) {
            authority = rest.dropFirst(2).prefix { $0 != "/" }
            rest = rest[authority.endIndex...]
        }
        var user = authority
        let afterUser = cut(&user, at: user.lastIndex(of: "@"))
        var host = afterUser ?? authority
        // The colons of an IPv6 address stand within brackets.
        let port = host.last == "]" ? nil : cut(&host, at: host.lastIndex(of: ":"))
        return .map([
            "protocol": value(scheme), "user": value(afterUser == nil ? nil : user),
            "host": value(host.isEmpty ? nil : host),
            "port": port.flatMap { Int64(String($0)) }.map(Value.integer) ?? .null, "path": value(rest),
            "file": .string(String(rest) + (query.map { "?" + String($0) } ?? "")), "query": value(query),
            "anchor": value(anchor),
        ])
    }
}
