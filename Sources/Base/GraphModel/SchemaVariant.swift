/// What tells an index or constraint from others of its kind on the same properties.
package enum SchemaVariant: Sendable, Equatable {
    case plain
    /// An index that also serves CONTAINS and ENDS WITH.
    case text
    /// An index that also serves bounding boxes and distances.
    case point
    /// A constraint on the type of a property. It is checked like an existence constraint, entity by entity.
    case propertyType(PropertyType)
    indirect case fullText(FullTextOptions)
    indirect case vector(VectorOptions)

    /// The variant of an index by its ``indexType``.
    package init(indexType: String, config: [(key: String, value: Value)] = []) throws(GraphError) {
        switch indexType {
        case "RANGE", "BTREE": self = .plain
        case "TEXT": self = .text
        case "POINT": self = .point
        case "FULLTEXT": self = .fullText(try FullTextOptions(config))
        case "VECTOR": self = .vector(try VectorOptions(config))
        default:
            throw GraphError(
                .argumentError, "\(indexType) is no type of index: there are RANGE, TEXT, POINT, FULLTEXT and VECTOR")
        }
    }

    package var isFullText: Bool { if case .fullText = self { true } else { false } }

    package var fullTextOptions: FullTextOptions? { if case .fullText(let options) = self { options } else { nil } }

    /// Whether it ranks entities. Such an index has no ordered entries, and the planner does not use it.
    package var isSearch: Bool { if case .vector = self { true } else { isFullText } }

    /// Cypher's `indexConfig`.
    package var config: [(key: String, value: Value)] {
        switch self {
        case .fullText(let options): options.config
        case .vector(let options): options.config
        case .plain, .text, .point, .propertyType: []
        }
    }

    package var propertyType: PropertyType? { if case .propertyType(let type) = self { type } else { nil } }

    /// The word before INDEX.
    package var indexType: String {
        switch self {
        case .text: "TEXT"
        case .point: "POINT"
        case .fullText: "FULLTEXT"
        case .vector: "VECTOR"
        case .plain, .propertyType: "RANGE"
        }
    }

    /// Whether a property can have only one of the two.
    package func excludes(_ other: SchemaVariant) -> Bool {
        self == other || isSearch && indexType == other.indexType || propertyType != nil && other.propertyType != nil
    }
}
