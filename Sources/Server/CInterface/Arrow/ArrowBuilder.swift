internal import GraphModel

/// Builds an array of a given type from values. After it has thrown, it is of no use.
final class ArrowBuilder {
    private let field: ArrowField
    private let children: [ArrowBuilder]
    private var length: Int = 0
    private var validity: Bitmap = Bitmap()
    private var booleans: Bitmap = Bitmap()
    /// The values of a fixed size, or the offsets of the others.
    private let words: ArrowBuffer = ArrowBuffer()
    private let bytes: ArrowBuffer = ArrowBuffer()

    /// Throws `.typeError` for a type that can be read, but is not made.
    init(_ field: ArrowField) throws(GraphError) {
        self.field = field
        children = try field.type.children.map { child throws(GraphError) in try ArrowBuilder(child) }
        switch field.type {
        case .string(.views), .binary(.views), .fixedBinary, .float(byteCount: 2), .longDate, .interval, .dictionary:
            throw GraphError(.typeError, "the Arrow format \"\(field.type.format)\" is not made: cast the result to it")
        default: try endOfRow()
        }
    }

    /// Throws `.typeError` for a value that the type cannot hold.
    func append(_ datum: Datum) throws(GraphError) {
        if datum.isNull {
            guard field.isNullable else { throw mismatch(datum) }
            return try appendNull()
        }
        if !appendScalar(datum), try !appendContainer(datum) { throw mismatch(datum) }
        length += 1
        try endOfRow()
    }

    func finish() -> ArrowData {
        var buffers: [ArrowBuffer?] = [validity.validity(count: length)]
        switch field.type {
        case .null: buffers = []
        case .boolean: buffers.append(booleans.cover(count: length))
        case .string, .binary: buffers += [words, bytes]
        case .structure, .fixedList: break
        default: buffers.append(words)
        }
        let arrays = children.map { $0.finish() }
        return ArrowData(length: length, nullCount: validity.clearedCount, buffers: buffers, children: arrays)
    }

    private func mismatch(_ datum: Datum) -> GraphError {
        GraphError(.typeError, "the Arrow type \(field.type.kindName) cannot hold this \(datum.kindName)")
    }

    private func appendNull() throws(GraphError) {
        validity.clear(length)
        switch field.type {
        case .integer(let byteCount, _), .float(let byteCount): words.append(zeros: byteCount)
        case .date, .time, .timestamp, .duration: appendTemporal(0)
        case .structure: for child in children { try child.appendNull() }
        case .fixedList(_, let count): for _ in 0..<count { try children[0].appendNull() }
        default: break
        }
        length += 1
        try endOfRow()
    }

    /// Notes where the next row begins, for a type with offsets.
    private func endOfRow() throws(GraphError) {
        switch field.type {
        case .string(let offsets), .binary(let offsets): try append(offset: bytes.byteCount, offsets)
        case .list(_, let offsets): try append(offset: children[0].length, offsets)
        case .map: try append(offset: children[0].length, .small)
        default: break
        }
    }

    private func append(offset: Int, _ offsets: ArrowType.Offsets) throws(GraphError) {
        if offsets == .large { return words.append(Int64(offset)) }
        guard let small = Int32(exactly: offset) else {
            throw GraphError(
                .typeError, "a batch has over 2 GiB here: give a schema with a large_\(field.type.kindName)")
        }
        words.append(small)
    }

    // MARK: Scalars

    /// Returns false for a value of another kind, or beyond the range.
    private func appendScalar(_ datum: Datum) -> Bool {
        switch (field.type, datum) {
        case (.boolean, .boolean(let flag)): if !flag { booleans.clear(length) }
        case (.integer(let byteCount, let isSigned), .integer(let number)):
            let bitCount = 8 * byteCount
            let lowest: Int128 = isSigned ? -(1 << (bitCount - 1)) : 0
            guard (lowest..<lowest + 1 << bitCount).contains(Int128(number)) else { return false }
            withUnsafeBytes(of: number.littleEndian) { words.append(bytes: .init(rebasing: $0[..<byteCount])) }
        case (.float, .integer(let number)): return Double(exactly: number).map { appendScalar(.float($0)) } ?? false
        case (.float(byteCount: 4), .float(let number)): words.append(Float(number))
        case (.float, .float(let number)): words.append(number)
        case (.string, .string(let string)):
            var text = string.text
            text.withUTF8 { bytes.append(bytes: UnsafeRawBufferPointer($0)) }
        case (.binary, .bytes(let data)): data.bytes.withUnsafeBytes(bytes.append(bytes:))
        case (_, .record(let type, let fields)):
            let number = type.temporal(of: fields).flatMap { ArrowTime.number(of: $0, as: field.type) }
            guard let number else { return false }
            appendTemporal(number)
        default: return false
        }
        return true
    }

    private func appendTemporal(_ number: Int64) {
        switch field.type {
        case .date: words.append(Int32(number))
        case .time(let unit) where !unit.hasLongTimes: words.append(Int32(number))
        default: words.append(number)
        }
    }

    // MARK: Containers

    /// Returns false for a value of another kind.
    private func appendContainer(_ datum: Datum) throws(GraphError) -> Bool {
        switch (field.type, datum) {
        case (.structure, _) where field.meaning == .variant: return try appendVariant(datum)
        case (.structure, .map(let entries)) where field.meaning == nil: try appendFields(entries)
        case (.structure, .record(let type, let fields)) where field.meaning == nil || field.meaning == .record(type):
            try appendFields(zip(type.fieldNames, fields).map { (key: $0, value: $1) })
        case (.map, .map(let entries)):
            for entry in entries { try children[0].append(pair: .string(entry.key), entry.value) }
        case (.list, _), (.fixedList, _):
            guard let elements = datum.elements else { return false }
            if case .fixedList(_, let count) = field.type, count != elements.count { return false }
            for element in elements { try children[0].append(element) }
        default: return false
        }
        return true
    }

    private func append(pair key: Datum, _ value: Datum) throws(GraphError) {
        try children[0].append(key)
        try children[1].append(value)
        length += 1
    }

    private func appendVariant(_ datum: Datum) throws(GraphError) -> Bool {
        let name = datum.variantName
        guard let chosen = children.first(where: { $0.field.name == name }) else { return false }
        for child in children { try child.append(child === chosen ? datum : .null) }
        return true
    }

    private func appendFields(_ entries: [(key: String, value: Datum)]) throws(GraphError) {
        for (index, entry) in entries.enumerated() {
            let isInPlace = index < children.count && codeUnitsEqual(children[index].field.name, entry.key)
            let child = isInPlace ? children[index] : children.first { codeUnitsEqual($0.field.name, entry.key) }
            guard let child else { throw GraphError(.typeError, "the Arrow struct has no field \"\(entry.key)\"") }
            try child.append(entry.value)
        }
        for child in children where child.length == length { try child.append(.null) }
    }
}

extension Datum {
    /// Of a list or a vector.
    fileprivate var elements: [Datum]? {
        if case .list(let elements) = self { elements } else { asVector?.coordinates }
    }
}
