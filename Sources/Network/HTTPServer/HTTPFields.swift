internal import NIOHTTP1

/// One line of a header.
package struct HTTPField: Sendable {
    /// The name of a field. Upper and lower case make no difference when fields are looked up.
    package struct Name: Sendable {
        package let text: String

        /// - Parameter text: letters, digits and hyphens only.
        package init(_ text: String) { self.text = text }
    }

    package let name: Name
    package let value: String

    /// - Parameter value: control characters are sent as spaces, so that it stays on one line.
    package init(name: Name, value: String) {
        self.name = name
        self.value = value
    }
}

extension HTTPField.Name {
    package static let accept = HTTPField.Name("Accept")
    package static let acceptEncoding = HTTPField.Name("Accept-Encoding")
    package static let allow = HTTPField.Name("Allow")
    package static let authenticate = HTTPField.Name("WWW-Authenticate")
    package static let authorization = HTTPField.Name("Authorization")
    package static let connection = HTTPField.Name("Connection")
    package static let contentEncoding = HTTPField.Name("Content-Encoding")
    package static let contentLength = HTTPField.Name("Content-Length")
    package static let contentSecurityPolicy = HTTPField.Name("Content-Security-Policy")
    package static let contentType = HTTPField.Name("Content-Type")
    package static let contentTypeOptions = HTTPField.Name("X-Content-Type-Options")
    package static let date = HTTPField.Name("Date")
    package static let expect = HTTPField.Name("Expect")
    package static let host = HTTPField.Name("Host")
    package static let location = HTTPField.Name("Location")
    package static let origin = HTTPField.Name("Origin")
    package static let retryAfter = HTTPField.Name("Retry-After")
    package static let server = HTTPField.Name("Server")
    package static let vary = HTTPField.Name("Vary")
}

/// The header of a request.
package struct HTTPFields: Sendable {
    private let headers: HTTPHeaders
    /// A bit for each length of a name, modulo 64. It shows for most missing fields that they are missing.
    private let nameLengths: UInt64

    init(_ headers: HTTPHeaders) {
        self.headers = headers
        var nameLengths: UInt64 = 0
        for (name, _) in headers { nameLengths |= Self.bit(name) }
        self.nameLengths = nameLengths
    }

    /// The value of a field; nil when it is missing. If there are several fields with this name, their values are
    /// joined by commas.
    package subscript(name: HTTPField.Name) -> String? {
        guard nameLengths & Self.bit(name.text) != 0 else { return nil }
        var result: String?
        for (other, value) in headers where Self.isSame(name.text, other) {
            result = result.map { "\($0), \(value)" } ?? value
        }
        return result
    }

    /// In the order in which they came.
    package var all: [(name: String, value: String)] { Array(headers) }

    /// Whether both have the same fields in the same order.
    ///
    /// - Parameter isEqual: compares two values, which may be secrets.
    package func isSame(as other: HTTPFields, by isEqual: (String, String) -> Bool) -> Bool {
        headers.elementsEqual(other.headers) { $0.name == $1.name && isEqual($0.value, $1.value) }
    }

    private static func bit(_ name: String) -> UInt64 { 1 << UInt64(truncatingIfNeeded: name.utf8.count & 63) }

    /// Compares names without regard to case, by ignoring the bit in which upper and lower case differ.
    ///
    /// - Parameter known: has only letters, digits and hyphens. No other character of a name differs from these by this
    ///   bit alone.
    private static func isSame(_ known: String, _ other: String) -> Bool {
        guard known.utf8.count == other.utf8.count else { return false }
        var (known, other) = (known, other)
        return known.withUTF8 { a in other.withUTF8 { b in a.indices.allSatisfy { a[$0] | 0x20 == b[$0] | 0x20 } } }
    }
}
