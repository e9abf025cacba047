/// The rules for names of databases, which are those of Neo4j.
package enum DatabaseName {
    /// Has the users and the catalog. Until there is a second database, it is another name of the default one.
    package static let system: String = "system"
    /// The name of the default database, unless the operator chooses another.
    package static let usual: String = "neo4j"

    private static let characterCounts: ClosedRange<Int> = 3...63
    /// `/db/manage/` is a path of the REST API.
    private static let reserved: String = "manage"

    /// The name of a new database, in lower case. Throws `.argumentError` for one that no database may have.
    package static func checked(_ text: String) throws(GraphError) -> String {
        if let problem = problem(of: text) {
            let shown = text.prefix(characterCounts.upperBound + 1)
            throw GraphError(.argumentError, "\"\(shown)\" cannot be the name of a database: \(problem)")
        }
        return text.lowercased()
    }

    private static func problem(of text: String) -> String? {
        func isLetterOrDigit(_ character: Character?) -> Bool {
            character.map { $0.isASCII && ($0.isLetter || $0.isNumber) } ?? false
        }
        guard text.allSatisfy({ isLetterOrDigit($0) || $0 == "." || $0 == "-" }) else {
            return "use only ASCII letters, digits, dots and dashes"
        }
        guard characterCounts.contains(text.count) else {
            return "use \(characterCounts.lowerBound) to \(characterCounts.upperBound) characters"
        }
        guard isLetterOrDigit(text.first), isLetterOrDigit(text.last) else {
            return "begin and end with a letter or a digit"
        }
        let name = text.lowercased()
        if name.hasPrefix(system) { return "names that begin with \(system) are reserved" }
        return name == reserved ? "it is reserved" : nil
    }
}
