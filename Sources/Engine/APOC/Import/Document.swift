internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// A file or URL that LOAD CSV may read, unpacked if it is compressed.
struct Document {
    /// What messages and results call it.
    let name: String
    let read: DocumentBytes

    private static let blockByteCount: Int = 256 << 10
    /// The text as it grows, and what is made of it.
    private static let copyCount: Int = 3
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    init(at address: String, _ context: any ProcedureContext) throws(GraphError) {
        // The query of an address often holds a signature.
        name = String(address.unicodeScalars.prefix { $0 != "?" })
        read = try unpacked(context.open(Self.url(of: address)), name: name)
    }

    /// In UTF-8. It is charged to the statement, and that is added to `heldByteCount`.
    func wholeText(_ heldByteCount: inout Int, _ context: any ProcedureContext) throws(GraphError) -> [UInt8] {
        var text: [UInt8] = []
        var block = [UInt8](repeating: 0, count: Self.blockByteCount)
        var count = block.count
        while count == block.count {
            count = try block.withUnsafeMutableBufferPointer { buffer throws(GraphError) in
                try read(UnsafeMutableRawBufferPointer(buffer))
            }
            heldByteCount += Self.copyCount * count
            try context.hold(Self.copyCount * count)
            text += block[..<count]
        }
        if text.starts(with: Self.byteOrderMark) { text.removeFirst(Self.byteOrderMark.count) }
        guard String(validating: text, as: UTF8.self) != nil else {
            throw GraphError(.externalResource, "\(name) is not UTF-8: save the file as UTF-8")
        }
        return text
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
