internal import GraphModel

extension LabelExpression {
    private static let triedNameCountMaximum = 64

    /// Whether no relationship can match it, since each has exactly one type: `A&B`, `!%`. False when that is not certain.
    package var fitsNoSingleName: Bool {
        let names = names
        guard expressions.isEmpty, names.count <= Self.triedNameCountMaximum else { return false }
        return !fits(nil) && !names.contains(where: fits)
    }

    private var names: [String] {
        switch self {
        case .name(let name): [name]
        case .wildcard, .dynamic: []
        case .not(let part): part.names
        case .and(let parts), .or(let parts): parts.flatMap(\.names)
        }
    }

    /// - Parameter type: nil for one that the expression does not name.
    private func fits(_ type: String?) -> Bool {
        switch self {
        case .name(let name): type.map { codeUnitsEqual($0, name) } ?? false
        case .wildcard, .dynamic: true
        case .not(let part): !part.fits(type)
        case .and(let parts): parts.allSatisfy { $0.fits(type) }
        case .or(let parts): parts.contains { $0.fits(type) }
        }
    }
}
