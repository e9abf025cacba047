internal import GraphModel
internal import Storage

/// Reads the nodes and relationships of JSON files one by one, as if each had a line.
///
/// Beside JSON Lines it takes the other layouts of `apoc.export.json`: one array of all, or an object whose `nodes` and `rels`
/// are arrays or objects.
final class GraphObjectReader {
    typealias Line = ImportLineReader.Line

    private let paths: [String]
    private let reader: ImportLineReader
    private var file: Int?
    /// How many brackets enclose each entity in this file; 0 for JSON Lines.
    private var entityDepth = 0
    private var depth = 0
    private var isInString = false
    private var isEscaped = false
    /// The entity that has begun.
    private var entity: Line?

    init(_ paths: [String], encoding: TextEncoding?) throws(GraphError) {
        self.paths = paths
        reader = try ImportLineReader(paths, encoding: encoding)
    }

    /// The part of the files that has been read, 0 to 1.
    var progress: Double { Double(reader.consumedByteCount) / Double(max(1, reader.byteCount)) }

    /// nil after the last one. Throws `.argumentError` for a file that is cut off.
    func next() throws(GraphError) -> [Line]? {
        let lines = try reader.next()
        if lines?.first?.file != file {
            if let file, depth != 0 {
                throw GraphError(
                    .argumentError, "\(paths[file]): a bracket is not closed: it is only a part of an export")
            }
            (file, entityDepth) = (lines?.first?.file, Self.entityDepth(lines ?? []))
        }
        return entityDepth == 0 ? lines : lines?.flatMap(entities)
    }

    private static func entityDepth(_ lines: [Line]) -> Int {
        let start = lines.prefix(3).flatMap { $0.bytes.prefix(100) }.filter { $0 > 0x20 }
        if start.starts(with: "[{".utf8) { return 1 }
        let layouts = [#"{"nodes":["#, #"{"nodes":{"#, #"{"rels":["#, #"{"rels":{"#]
        return layouts.contains { start.starts(with: $0.utf8) } ? 2 : 0
    }

    /// Those that end in a line.
    private func entities(in line: Line) -> [Line] {
        var complete: [Line] = []
        for byte in line.bytes {
            entity?.bytes.append(byte)
            switch Unicode.Scalar(byte) {
            case _ where isEscaped: isEscaped = false
            case "\\": isEscaped = true
            case "\"": isInString.toggle()
            case _ where isInString: break
            case "{", "[":
                if depth == entityDepth { entity = Line(file: line.file, number: line.number, bytes: [byte]) }
                depth += 1
            case "}", "]":
                depth -= 1
                if depth == entityDepth, let ended = entity.take() { complete.append(ended) }
            default: break
            }
        }
        entity?.bytes.append(UInt8(ascii: "\n"))
        return complete
    }
}
