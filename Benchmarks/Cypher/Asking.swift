internal import FileSystem
internal import GraphModel
internal import JSON
internal import Martlet

/// Answers the questions of `Benchmarks/bench_questions` as a program does that embeds the database.
///
/// Each line of the input is the JSON list `[text, parameters]`. Each line of the output is `[nanoseconds, rows]`, or the
/// message of an error as a JSON string.
enum Asking {
    /// - Parameter threadCount: for one question.
    static func run(_ directory: String, threadCount: Int) throws {
        var options = GraphDatabase.Options()
        options.database.threadCountOfOneQuery = threadCount
        let database = try GraphDatabase.open(directory, options: options)
        defer { database.close() }
        while let line = readLine() {
            guard case .list(let question) = try JSONParser.parse(Array(line.utf8)), question.elements.count == 2,
                case .string(let text) = question.elements[0], case .map(let map) = question.elements[1]
            else { throw GraphError(.argumentError, "\(line) is not a list of a text and its parameters") }
            let parameters = Dictionary(uniqueKeysWithValues: map.entries.map { ($0.key, $0.value) })
            var output = JSONWriter(.compact)
            do throws(GraphError) {
                let before = monotonicNanoseconds()
                let result = try database.query(text.text, parameters)
                let elapsed = monotonicNanoseconds() - before
                output.beginList()
                output.value(elapsed)
                output.plainValue(.list(result.rows.map { .list($0.values) }))
                output.endList()
            } catch {
                output.string(error.message)
            }
            StandardStream.output.writeLine(output.text)
        }
    }
}
