internal import BoltClient
internal import Glibc
internal import Storage

/// The lines of a file or a pipe in UTF-8, read as they are needed; or of one in UTF-16 with its mark, read at once.
final class ScriptFile {
    private let stream: UnsafeMutablePointer<FILE>
    private var waiting: ArraySlice<String> = []
    private var isAtStart = true

    /// - Parameter path: `-` for the standard input.
    init(_ path: String) throws {
        guard let stream = path == "-" ? fdopen(dup(STDIN_FILENO), "r") : fopen(path, "r") else {
            throw ClientError("cannot read \(path): \(String(cString: strerror(errno)))")
        }
        self.stream = stream
    }

    deinit { fclose(stream) }

    func nextLine() throws -> String? {
        while waiting.isEmpty, var bytes = try nextBytes() {
            if isAtStart, bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
                while let more = try nextBytes() { bytes += more }
            } else if String(validating: bytes, as: UTF8.self) == nil {
                throw ClientError("the line is not UTF-8; it may be windows-1252: save the file as UTF-8")
            }
            isAtStart = false
            waiting = TextEncoding.lines(of: bytes)[...]
            if waiting.count > 1, waiting.last == "" { waiting.removeLast() }
        }
        return waiting.popFirst()
    }

    private func nextBytes() throws -> [UInt8]? {
        var (line, capacity) = (UnsafeMutablePointer<CChar>?.none, 0)
        defer { free(line) }
        let count = getline(&line, &capacity, stream)
        guard ferror(stream) == 0 else { throw ClientError("cannot read on: \(String(cString: strerror(errno)))") }
        return count < 0 ? nil : Array(UnsafeRawBufferPointer(start: line, count: count))
    }
}
