internal import GraphModel
internal import JSON

extension ImportColumn {
    /// The labels in a field of a column `:LABEL[json]`. They may contain any character.
    static func labels(inJSON bytes: UnsafeBufferPointer<UInt8>) throws(BadField) -> [String] {
        if bytes.isEmpty { return [] }
        let problem = BadField(text: "a field of :LABEL[json] is no JSON array of names")
        guard case .list(let list)? = try? JSONParser.parse(Array(bytes)) else { throw problem }
        return try list.elements.map { element throws(BadField) in
            guard case .string(let label) = element, !label.text.isEmpty else { throw problem }
            return label.text
        }
    }
}
