internal import CHeader
internal import GraphModel

extension ArrowField {
    /// The columns of a table's schema. Throws `.typeError`, with the name of the column, for a type without a meaning here.
    static func columns(of schema: ArrowSchema) throws(GraphError) -> [ArrowField] {
        guard schema.release != nil, try CValueReader.text(schema.format, "the format of a schema") == "+s" else {
            throw GraphError(.argumentError, "the Arrow schema is released, or is not that of a table")
        }
        return try children(of: schema).map { child throws(GraphError) in
            do throws(GraphError) { return try ArrowField(child, depth: 0) } catch {
                throw error.inColumn(child.name.map(String.init(cString:)) ?? "")
            }
        }
    }

    private init(_ schema: ArrowSchema, depth: Int) throws(GraphError) {
        guard depth <= Datum.depthMaximum else {
            throw GraphError(.argumentError, "more than \(Datum.depthMaximum) types are nested")
        }
        let format = try CValueReader.text(schema.format, "the format of a field")
        let children = try Self.children(of: schema).map { child throws(GraphError) in
            try ArrowField(child, depth: depth + 1)
        }
        guard var type = ArrowType(format: format, children: children) else {
            let remedy = format.hasPrefix("d:") ? "cast the decimals to floats, integers or strings" : "cast or drop it"
            throw GraphError(.typeError, "no value has the Arrow format \"\(format)\": \(remedy)")
        }
        _ = try ArrowTime.zone(of: type)
        if let values = schema.dictionary {
            guard case .integer = type else { throw GraphError(.typeError, "a dictionary's indexes are no integers") }
            type = .dictionary(index: type, values: try ArrowField(values.pointee, depth: depth + 1))
        }
        if case .structure = type { try requireDistinct(children.map(\.name), "a struct has the field") }
        let name = schema.name == nil ? "" : try CValueReader.text(schema.name, "the name of a field")
        let isNullable = schema.flags & Int64(ARROW_FLAG_NULLABLE) != 0
        self.init(name, type, meaning: schema.metadata.flatMap(Self.meaning), isNullable: isNullable)
    }

    private static func children(of schema: ArrowSchema) throws(GraphError) -> [ArrowSchema] {
        try (0..<max(0, Int(schema.n_children))).map { index throws(GraphError) in
            try required(schema.children?[index], "a child of an Arrow schema").pointee
        }
    }

    private static func meaning(in metadata: UnsafePointer<CChar>) -> Meaning? {
        var place = UnsafeRawPointer(metadata)
        func number() -> Int {
            defer { place += MemoryLayout<Int32>.size }
            return max(0, Int(place.loadUnaligned(as: Int32.self)))
        }
        func text() -> String {
            let byteCount = number()
            defer { place += byteCount }
            return String(decoding: UnsafeRawBufferPointer(start: place, count: byteCount), as: UTF8.self)
        }
        for _ in 0..<number() {
            let key = text()
            let value = text()
            if key == Meaning.key { return Meaning(name: value) }
        }
        return nil
    }
}

extension GraphError {
    /// - Parameter row: from 0.
    func inColumn(_ name: String, row: Int? = nil) -> GraphError {
        GraphError(code, "column \"\(name)\"\(row.map { ", row \($0)" } ?? ""): \(message)")
    }
}
