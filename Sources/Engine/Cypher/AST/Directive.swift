/// A part of a statement that tells how to do its work, and has no effect on the result.
package struct Directive: Sendable {
    package enum Kind: Sendable, Equatable {
        case hint(Hint)
        /// `CYPHER runtime=…`, or `indexProvider` or `indexConfig` in the OPTIONS of a schema command.
        case option(String)
        /// Another key in these OPTIONS.
        case unknownOption(String)
    }

    package let kind: Kind
    /// Byte offset in the source.
    package let offset: Int
}

/// USING behind the patterns of a MATCH.
package struct Hint: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        /// `USING INDEX n:Label(key)`
        case index(labelOrType: String, keys: [String])
        /// `USING SCAN n:Label`
        case scan(labelOrType: String)
        /// `USING JOIN ON n`
        case join
    }

    package let kind: Kind
    /// Only a join may name several.
    package let variables: [String]
    /// As written.
    package let text: String
    /// The offset of the first pattern of its MATCH.
    package let patternOffset: Int
}
