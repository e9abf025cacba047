internal import GraphModel
internal import JSON
internal import Security

/// A JSON Web Token in its compact form (RFC 7519). Nothing in it is checked yet.
struct SignedToken: Sendable {
    let algorithm: SignatureAlgorithm
    let keyID: String?
    let claims: MapValue
    /// The header and the claims as they were sent.
    let signedBytes: [UInt8]
    let signature: [UInt8]

    private static let byteCountMaximum: Int = 64 << 10

    /// Throws `.unauthorized`.
    init(_ text: String) throws(GraphError) {
        guard text.utf8.count <= Self.byteCountMaximum else {
            throw .refusedToken("has more than \(Self.byteCountMaximum) bytes")
        }
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let header = Self.object(parts[0]), let claims = Self.object(parts[1]),
            let signature = Base64.decode(urlSafe: parts[2])
        else { throw .refusedToken("is no signed JSON Web Token") }
        guard let algorithm = header.text("alg").flatMap(SignatureAlgorithm.init) else {
            throw .refusedToken("is not signed with a private key")
        }
        // RFC 7515, 4.1.11.
        guard header["crit"] == nil else { throw .refusedToken("has critical extensions, and none is known here") }
        self.algorithm = algorithm
        self.claims = claims
        self.signature = signature
        keyID = header.text("kid")
        signedBytes = Array(text.utf8[..<parts[1].endIndex])
    }

    private static func object(_ part: some Collection<UInt8>) -> MapValue? {
        Base64.decode(urlSafe: part).flatMap(MapValue.parsing)
    }
}

extension GraphError {
    /// - Parameter reason: goes on "The token".
    static func refusedToken(_ reason: String) -> GraphError {
        GraphError(.unauthorized, "\(Access.unauthorized.message) The token \(reason).")
    }

    static let expiredToken: GraphError = GraphError(.tokenExpired, "the token has expired: log in with a new one")
}

extension Base64 {
    /// The form without padding that addresses can have (RFC 4648, 5).
    static func decode(urlSafe digits: some Collection<UInt8>) -> [UInt8]? {
        if digits.contains(where: "+/=".utf8.contains) { return nil }
        let usual = digits.map { digit in
            digit == UInt8(ascii: "-") ? UInt8(ascii: "+") : digit == UInt8(ascii: "_") ? UInt8(ascii: "/") : digit
        }
        let padding = String(repeating: "=", count: (4 - usual.count % 4) % 4)
        return decode(String(decoding: usual, as: UTF8.self) + padding)
    }
}

extension MapValue {
    /// nil for anything but a JSON object.
    static func parsing(_ bytes: [UInt8]) -> MapValue? {
        if case .map(let map)? = try? JSONParser.parse(bytes) { map } else { nil }
    }

    func text(_ key: String) -> String? { if case .string(let string)? = self[key] { string.text } else { nil } }
}
