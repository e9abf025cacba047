package import GraphModel

/// One privilege of a role: an action that is granted or denied, in some databases and for some things.
package struct Grant: Sendable, Equatable {
    /// A database is known by its id, so a later one of the same name inherits nothing.
    package enum Scope: Sendable, Equatable {
        case all
        case home
        case database(DatabaseID)
    }

    /// The numbers are stored.
    package enum Element: UInt8, CaseIterable, Sendable {
        case node = 1
        case relationship
    }

    package let action: Action
    package var isDenial: Bool = false
    package var scope: Scope = .all
    /// Set if and only if the action ``Action/takesElements``.
    package var element: Element?
    /// A label, type, user or pattern; nil for all.
    package var name: String?
    /// A property key; nil for all.
    package var key: String?
    package var rule: PropertyRule?

    package init(_ action: Action, on element: Element? = nil) {
        self.action = action
        self.element = element
    }

    /// Whether its fields fit its action.
    package var isWellFormed: Bool {
        let takesScope = action.level.isOfDatabase
        let takesName = action.takesElements || action.takesLabels || action.takesUsers || action.takesPatterns
        return (takesScope || scope == .all) && action.takesElements == (element != nil) && (takesName || name == nil)
            && (action.takesKeys || key == nil) && (action.takesRule || rule == nil) && !(isDenial && action == .merge)
    }

    /// Whether it says anything about an action that has no parts.
    package func concerns(_ part: Action) -> Bool {
        // To deny MATCH for one key hides that property, and not the entity.
        action.includes(part) && !(isDenial && key != nil && part == .traverse)
    }

    package func concerns(_ part: Action, on other: Element) -> Bool { concerns(part) && element ?? other == other }

    /// Whether it holds for everything that the action can be done to.
    func isBlanket(for part: Action) -> Bool { name == nil && rule == nil && (key == nil || !part.takesKeys) }

    package var hasTemporalRule: Bool {
        rule?.values.contains { if case .temporal = $0 { true } else { false } } ?? false
    }

    /// Roughly, in a log entry.
    package var byteCount: Int {
        let fixedByteCount = 32
        let valueByteCount = rule?.values.reduce(0) { $0 + $1.byteCount } ?? 0
        return [name, key, rule?.key].reduce(fixedByteCount + valueByteCount) { $0 + ($1?.utf8.count ?? 0) }
    }

    package static func == (left: Grant, right: Grant) -> Bool {
        func areSame(_ one: String?, _ other: String?) -> Bool {
            guard let one, let other else { return one == nil && other == nil }
            return codeUnitsEqual(one, other)
        }
        return left.action == right.action && left.isDenial == right.isDenial && left.scope == right.scope
            && left.element == right.element && areSame(left.name, right.name) && areSame(left.key, right.key)
            && left.rule == right.rule
    }
}

extension Role {
    /// What the role may do, as privileges. They count where a user also has roles of other kinds.
    package var grants: [Grant] { Self.grantsOfEach[Int(rawValue)] }

    private static let grantsOfEach: [[Grant]] = allCases.map { role in
        allCases.filter { $0 <= role }.flatMap(\.addedGrants)
    }

    private var addedGrants: [Grant] {
        switch self {
        case .reader:
            [
                Grant(.access), Grant(.match, on: .node), Grant(.match, on: .relationship), Grant(.showIndex),
                Grant(.showConstraint),
            ]
        case .editor: [Grant(.write)]
        case .publisher: [Grant(.nameManagement)]
        case .architect: [Grant(.indexManagement), Grant(.constraintManagement)]
        case .admin: [Grant(.transactionManagement), Grant(.start), Grant(.stop), Grant(.load), Grant(.allOfSystem)]
        }
    }
}
