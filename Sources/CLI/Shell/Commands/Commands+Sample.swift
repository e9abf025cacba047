internal import BoltClient
internal import CWebAdmin

extension Command {
    /// Runs the statement that the web page's button runs. It is one of the page's files, which are part of the program.
    static let sample = Command("sample", "", "Load the sample graph of birds.") { session, _ in
        let files = (0..<martlet_web_file_count()).map(martlet_web_file_at)
        guard let file = files.first(where: { String(cString: $0.path) == "sample/graph.cypher" }) else {
            throw ClientError("this program was built without the sample graph")
        }
        let bytes = UnsafeBufferPointer(start: file.bytes, count: file.byte_count)
        try session.run(.statement(String(decoding: bytes, as: UTF8.self)))
    }
}
