/// What tells an index or constraint from others of its kind on the same properties.
package enum SchemaVariant: Sendable, Equatable {
    case plain
    /// An index that also serves CONTAINS and ENDS WITH.
    case text
    /// An index that also serves bounding boxes and distances.
    case point
    /// A constraint on the type of a property. It is checked like an existence constraint, entity by entity.
    case propertyType(PropertyType)

    package var propertyType: PropertyType? { if case .propertyType(let type) = self { type } else { nil } }

    /// The word before INDEX.
    package var indexType: String { self == .text ? "TEXT" : self == .point ? "POINT" : "RANGE" }

    /// Whether a property can have only one of the two.
    package func excludes(_ other: SchemaVariant) -> Bool {
        self == other || propertyType != nil && other.propertyType != nil
    }
}
