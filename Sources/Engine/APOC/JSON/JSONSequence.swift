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
        self.read = read
        self.name = name
        self.splitsArray = splitsArray
        self.context = context
    }

    mutating func next() throws(GraphError) -> Value? {
        var text: [UInt8] = []
        var depth = 0
        valueCount += 1
        while var byte = try nextByte(holding: text.count) {
            if byte == UInt8(ascii: "/") {
                try skipComment()
                byte = UInt8(ascii: " ")
            }
            let scalar = Unicode.Scalar(byte)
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
            case "\"" where depth > 0, "'" where depth > 0:
                try copyString(quote: byte, to: &text)
                continue
            default: break
            }
            text.append(byte)
            if depth > 0 { continue }
            guard text.count > 1 else { throw malformed("expected an object or an array") }
            do throws(JSONError) {
                return try JSONParser.parse(text, limits: .lenient, meter: context.makeMeter())
            } catch {
                throw error.refusal ?? malformed("\(error)")
            }
        }
        guard text.isEmpty, !isInArray else { throw malformed("the document ends too early") }
        return nil
    }

    /// Copies a string whose opening quote has been read.
    private mutating func copyString(quote: UInt8, to text: inout [UInt8]) throws(GraphError) {
        text.append(quote)
        var isEscaped = false
        while let byte = try nextByte(holding: text.count) {
            text.append(byte)
            if byte == quote, !isEscaped { return }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        }
    }

    /// Passes a comment whose first slash has been read.
    private mutating func skipComment() throws(GraphError) {
        switch try nextByte(holding: 0).map(Unicode.Scalar.init) {
        case "/":
            while let byte = try nextByte(holding: 0), byte != UInt8(ascii: "\n"), byte != UInt8(ascii: "\r") {}
        case "*":
            var followsStar = false
            while let byte = try nextByte(holding: 0) {
                if followsStar, byte == UInt8(ascii: "/") { return }
                followsStar = byte == UInt8(ascii: "*")
            }
            throw malformed("a comment has no end")
        default: throw malformed("a comment begins with // or /*")
        }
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

    /// An error about the value that was read last.
    func malformed(_ problem: String) -> GraphError {
        GraphError(.externalResource, "\(name), value \(valueCount): \(problem)")
    }
}
