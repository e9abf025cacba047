package import GraphModel

/// The beginning of the HTTP paths of one database, such as `/db/sales`.
package struct DatabasePath: Sendable, Equatable {
    package static let `default`: DatabasePath = DatabasePath(checked: DatabaseName.usual)

    let text: String

    /// - Parameter name: nil for the default database.
    /// - Throws: `.argumentError` for a name that could not be part of a path.
    package init(_ name: String?) throws(GraphError) {
        let name = name ?? DatabaseName.usual
        let isPlain = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
        guard isPlain, !name.allSatisfy({ $0 == "." }) else {
            throw GraphError(.argumentError, "--database \(name): expected a name that SHOW DATABASES lists")
        }
        self.init(checked: name)
    }

    private init(checked name: String) { text = "/db/" + name }
}
