import FileSystem
import TestSupport
import Testing

/// Runs the programs in `Lucene/` on Debian's `liblucene8-java`, which `tools/prepare test` installs.
enum Lucene {
    static let testDirectory = parentDirectory(#filePath)
    private static let jarDirectory = "/usr/share/java"

    /// One line for each question. A question is a list of fields.
    static func answers(of program: String, to questions: [[String]]) async throws -> [String] {
        let directory = try TemporaryDirectory()
        let disk = POSIXFileSystem()
        let jars = try disk.list(jarDirectory).filter { name in
            ["core", "analyzers-common", "queryparser"].contains { name.hasPrefix("lucene-\($0)-8") }
        }
        try #require(!jars.isEmpty, "liblucene8-java is missing: run tools/prepare test")
        let classPath = (jars.map { "\(jarDirectory)/\($0)" } + [directory.path]).joined(separator: ":")
        let input = questions.map { $0.joined(separator: "\t") + "\n" }.joined()
        try disk.replace("\(directory.path)/questions", with: Array(input.utf8))

        let script = """
            cd "$1" &&
            javac -encoding UTF-8 -cp "$2" -d . "$3"/*.java &&
            java -cp "$2" "$4" <questions >answers
            """
        let process = try ChildProcess.start(
            "sh", ["-c", script, "sh", directory.path, classPath, "\(testDirectory)/Lucene", program],
            outputPath: "\(directory.path)/errors", detached: false)
        try await eventually("Lucene has answered", seconds: 600) { !process.isRunning }

        let answers = (try? lines(of: "\(directory.path)/answers")) ?? []
        let errors = try lines(of: "\(directory.path)/errors")
        try #require(answers.count == questions.count, "\(errors.joined(separator: "\n"))")
        return answers
    }

    static func lines(of path: String) throws -> [String] {
        let parts = try POSIXFileSystem().readAll(path).split(separator: 10, omittingEmptySubsequences: false)
        return parts.dropLast().map { String(decoding: $0, as: UTF8.self) }
    }
}

func hexadecimal(_ bytes: some Sequence<UInt8>) -> String {
    let digits = Array("0123456789abcdef".utf8)
    return String(decoding: bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
}
