internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// A file or URL that LOAD CSV may read, unpacked if it is compressed.
struct Document {
    /// What messages and results call it.
    let name: String
    let read: DocumentBytes

    init(at address: String, _ context: any ProcedureContext) throws(GraphError) {
        // The query of an address often holds a signature.
        name = String(address.unicodeScalars.prefix { $0 != "?" })
        read = try unpacked(context.open(Self.url(of: address)), name: name)
    }

    /// A path without a scheme, and `file://` with two slashes, name a file in the import directory.
    private static func url(of address: String) -> String {
        let scalars = address.unicodeScalars
        let scheme = scalars.prefix { $0.isASCII && ($0.isLetter || $0.isDigit || "+-.".unicodeScalars.contains($0)) }
        let rest = scalars[scheme.endIndex...]
        guard !scheme.isEmpty, rest.first == ":" else { return "file:///" + address.replacingScalar("%", with: "%25") }
        guard String(scheme).lowercased() == "file" else { return address }
        return "file:///" + String(rest.dropFirst().drop { $0 == "/" })
    }
}

extension ProcedureOptions {
    /// The first bytes of a document show whether it is compressed.
    mutating func acceptCompression() {
        for name in ["NONE", "GZIP"] { accept("compression", ifEqualTo: .string(name)) }
    }
}
