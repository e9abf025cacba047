/// A part of a statement that tells Neo4j how to do its work, and has no effect on the result. Martlet reads it, and tells the
/// client that it chooses for itself.
package struct Directive: Sendable {
    package enum Kind: Sendable, Equatable {
        /// `USING INDEX n:Label(key)`
        case indexHint(labelOrType: String, keys: [String])
        /// `USING SCAN` or `USING JOIN`, as written.
        case hint(String)
        /// `CYPHER runtime=…`, or `indexProvider` or `indexConfig` in the OPTIONS of a schema command.
        case option(String)
        /// Another key in these OPTIONS.
        case unknownOption(String)
    }

    package let kind: Kind
    /// Byte offset in the source.
    package let offset: Int
}
