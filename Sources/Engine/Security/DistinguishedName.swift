/// The name of an entry of a directory (RFC 4514). Two are equal if a directory would take them for the same: case, spaces,
/// escapes, numbers for attributes, and the order within a part make no difference.
package struct DistinguishedName: Sendable, Hashable {
    private struct Pair: Hashable {
        let attribute: String
        let value: String
    }

    private let parts: [Set<Pair>]

    /// Other names of the attributes of RFC 4514, 3.
    private static let synonyms: [String: String] = [
        "2.5.4.3": "cn", "commonname": "cn", "2.5.4.6": "c", "countryname": "c", "2.5.4.7": "l", "localityname": "l",
        "2.5.4.8": "st", "stateorprovincename": "st", "2.5.4.9": "street", "streetaddress": "street",
        "2.5.4.10": "o", "organizationname": "o", "2.5.4.11": "ou", "organizationalunitname": "ou",
        "0.9.2342.19200300.100.1.25": "dc", "domaincomponent": "dc", "0.9.2342.19200300.100.1.1": "uid",
        "userid": "uid",
    ]

    /// nil for a text that is none. Semicolons and quoted values are taken as RFC 2253, 4 asks.
    package init?(_ text: String) {
        var rest = Array(text.utf8)[...]
        var parts: [Set<Pair>] = [[]]
        while true {
            guard let attribute = Self.attribute(&rest), let value = Self.value(&rest) else { return nil }
            parts[parts.count - 1].insert(Pair(attribute: attribute, value: value))
            guard let separator = rest.popFirst() else { break }
            if separator != UInt8(ascii: "+") { parts.append([]) }
        }
        self.parts = parts
    }

    /// The same for the value of an attribute that names groups, which may also be a plain name or a number.
    package init(ofGroup text: String) {
        parts = DistinguishedName(text)?.parts ?? [[Pair(attribute: "", value: text.lowercased())]]
    }

    /// Reads up to and with the `=`.
    private static func attribute(_ rest: inout ArraySlice<UInt8>) -> String? {
        guard let end = rest.firstIndex(of: UInt8(ascii: "=")) else { return nil }
        let name = String(folded(String(decoding: rest[..<end], as: UTF8.self)).trimmingPrefix("oid."))
        rest = rest[(end + 1)...]
        guard !name.isEmpty, name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-.".contains($0)) }) else {
            return nil
        }
        return synonyms[name] ?? name
    }

    /// Reads up to the next separator.
    private static func value(_ rest: inout ArraySlice<UInt8>) -> String? {
        var bytes: [UInt8] = []
        var isQuoted = false
        while let byte = rest.first, isQuoted || !",;+".utf8.contains(byte) {
            rest.removeFirst()
            if byte == UInt8(ascii: "\"") {
                isQuoted.toggle()
            } else if byte == UInt8(ascii: "\\") {
                guard let escaped = escapedByte(&rest) else { return nil }
                bytes.append(escaped)
            } else {
                bytes.append(byte)
            }
        }
        return isQuoted ? nil : String(validating: bytes, as: UTF8.self).map(folded)
    }

    /// Reads what follows a backslash: two hexadecimal digits, or a mark.
    private static func escapedByte(_ rest: inout ArraySlice<UInt8>) -> UInt8? {
        let digits = String(decoding: rest.prefix(2), as: UTF8.self)
        guard digits.utf8.count == 2, digits.allSatisfy(\.isHexDigit), let byte = UInt8(digits, radix: 16) else {
            return rest.popFirst()
        }
        rest.removeFirst(2)
        return byte
    }

    /// In lower case, with single spaces between its words (RFC 4518, 2.6.1).
    private static func folded(_ text: String) -> String {
        text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
