package import GraphModel

/// Narrows a privilege to the entities whose property passes a test, as in `FOR (n:Doc) WHERE n.tenant = 'a'`.
package struct PropertyRule: Sendable, Equatable {
    /// The numbers are stored.
    package enum Test: UInt8, Sendable {
        case equal, notEqual, less, lessOrEqual, greater, greaterOrEqual, isIn, isNull
    }

    package let key: String
    package let test: Test
    package let isNegated: Bool
    /// Booleans, finite numbers, strings, dates and times: none for ``Test/isNull``, any number for ``Test/isIn``, and otherwise one.
    package let values: [Value]

    /// - Throws: `.argumentError` for values that do not fit the test.
    package init(key: String, _ test: Test, _ values: [Value], isNegated: Bool) throws(GraphError) {
        guard test == .isIn || values.count == (test == .isNull ? 0 : 1) else {
            throw GraphError(.argumentError, "a property rule cannot make this test with \(values.count) values")
        }
        for value in values where !Self.admits(value) {
            throw GraphError(
                .argumentError,
                "a property rule compares with booleans, finite numbers, strings, dates and times, not with this \(value.kindName). For a missing property, say IS NULL"
            )
        }
        self.key = key
        self.test = test
        self.values = values
        self.isNegated = isNegated
    }

    private static func admits(_ value: Value) -> Bool {
        switch value {
        case .boolean, .integer, .string: true
        case .float(let number): number.isFinite
        case .temporal(let temporal): temporal.content.sort != .duration
        default: false
        }
    }

    /// Whether WHERE would let an entity pass. So a test whose outcome is null fails, also behind NOT.
    ///
    /// - Parameter value: nil where the entity lacks the property.
    package func holds(for value: Value?) -> Bool { outcome(for: value).map { $0 != isNegated } ?? false }

    private func outcome(for value: Value?) -> Bool? {
        guard let value else { return test == .isNull ? true : nil }
        switch test {
        case .isNull: return false
        case .equal, .isIn: return values.contains { Self.order(value, $0) == .same }
        case .notEqual: return Self.order(value, values[0]) != .same
        case .less: return Self.order(value, values[0]).map { $0 == .below }
        case .lessOrEqual: return Self.order(value, values[0]).map { $0 == .below || $0 == .same }
        case .greater: return Self.order(value, values[0]).map { $0 == .above }
        case .greaterOrEqual: return Self.order(value, values[0]).map { $0 == .above || $0 == .same }
        }
    }

    private enum Order {
        case below, same, above, notANumber
    }

    /// nil for values of different types.
    private static func order(_ value: Value, _ other: Value) -> Order? {
        switch (value, other) {
        case (.float(let number), .integer) where number.isNaN, (.float(let number), .float) where number.isNaN:
            return .notANumber
        case (.temporal(let left), .temporal(let right)) where left.content.sort != right.content.sort: return nil
        case (.integer, .integer), (.integer, .float), (.float, .integer), (.float, .float), (.string, .string),
            (.boolean, .boolean), (.temporal, .temporal):
            let order = value.order(other)
            return order == 0 ? .same : order < 0 ? .below : .above
        default: return nil
        }
    }

    package static func == (left: PropertyRule, right: PropertyRule) -> Bool {
        codeUnitsEqual(left.key, right.key) && left.test == right.test && left.isNegated == right.isNegated
            && left.values.elementsEqual(right.values) { order($0, $1) == .same }
    }
}
