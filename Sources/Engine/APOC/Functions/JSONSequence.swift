internal import GraphModel
internal import JSON
internal import ProcedureAPI
internal import Storage

/// Reads the objects and arrays of a document one by one, so that only one of them is in memory.
struct JSONSequence {
    private let read: DocumentBytes
    private let name: String
    /// Whether an array of objects gives its elements instead of itself.
    private let splitsArray: Bool
    private let context: any ProcedureContext
    private var buffer: ArraySlice<UInt8> = []
    private var isInArray = false
    private var valueCount = 0

    /// A parsed value takes several times the memory of its text.
    private static let expansion = 8

    init(read: @escaping DocumentBytes, name: String, splitsArray: Bool, context: any ProcedureContext) {
        (self.read, self.name, self.splitsArray, self.context) = (read, name, splitsArray, context)
    }

    mutating func next() throws(GraphError) -> Value? {
        var (text, depth, isInString, isEscaped) = ([UInt8](), 0, false, false)
        valueCount += 1
        while let byte = try nextByte(holding: text.count) {
            let scalar = Unicode.Scalar(byte)
            if isInString {
                (isInString, isEscaped) = (isEscaped || scalar != "\"", !isEscaped && scalar == "\\")
                text.append(byte)
                continue
            }
            switch scalar {
            case " ", "\t", "\r", "\n": if text.count <= 1 { continue }
            // The byte order mark.
            case _ where text.isEmpty && valueCount == 1 && [0xEF, 0xBB, 0xBF].contains(byte): continue
            case "," where text.isEmpty && isInArray, "]" where text.isEmpty && isInArray:
                isInArray = scalar == ","
                continue
            case "{" where splitsArray && !isInArray && text.elementsEqual("[".utf8): (text, isInArray) = ([], true)
            case "{", "[": depth += 1
            case "}", "]": depth -= 1
            default: isInString = scalar == "\""
            }
            text.append(byte)
            if depth > 0 { continue }
            guard text.count > 1 else { throw malformed("expected an object or an array") }
            do throws(JSONError) { return try JSONParser.parse(text) } catch { throw malformed("\(error)") }
        }
        guard text.isEmpty, !isInArray else { throw malformed("the document ends too early") }
        return nil
    }

    private mutating func nextByte(holding byteCount: Int) throws(GraphError) -> UInt8? {
        if let byte = buffer.popFirst() { return byte }
        try context.check()
        try context.requireRoom(forValueOf: byteCount * Self.expansion)
        let bytes = UnsafeMutableRawBufferPointer.allocate(byteCount: 64 << 10, alignment: 1)
        defer { bytes.deallocate() }
        buffer = ArraySlice(bytes.prefix(try read(bytes)))
        return buffer.popFirst()
    }

    private func malformed(_ problem: String) -> GraphError {
        GraphError(.externalResource, "\(name), value \(valueCount): \(problem)")
    }
}
