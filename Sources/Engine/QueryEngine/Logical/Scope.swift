internal import Cypher
internal import GraphModel

/// The kind of a variable, as far as it is known when the query is planned.
enum VariableType: Sendable {
    case node, relationship, path, relationships
    /// Any other value. The variable's `types` may say more.
    case any

    /// The type of a variable that is only known by its slot.
    init(_ holding: Slot.Holding) {
        switch holding {
        case .node: self = .node
        case .relationship: self = .relationship
        case .value: self = .any
        }
    }

    var text: String {
        switch self {
        case .node: "a node"
        case .relationship: "a relationship"
        case .path: "a path"
        case .relationships: "a collection of relationships"
        case .any: "a value"
        }
    }

    var holding: Slot.Holding {
        switch self {
        case .node: .node
        case .relationship: .relationship
        case .path, .relationships, .any: .value
        }
    }
}

struct Variable: Sendable {
    let name: String
    let slot: Slot
    let type: VariableType
    /// The types that its value can have, as far as the query tells.
    let types: TypeSet
    /// Whether it stands for an element that the query does not name. `*` leaves such variables out.
    let isHidden: Bool
    /// For a path that is never null, the slots of its parts. They tell its length and its ends, so the path itself may not
    /// be needed.
    var path: Step.PathShape?
    /// For a path, or a list of its nodes or relationships, the columns that have these. Never for one that may be null.
    var columns: PathColumns?
    /// For a relationship that is never null, the slots of its nodes.
    var ends: (start: Slot, end: Slot)?
    /// For a list that `collect` has made, the slot with its size. The list itself may not be needed then.
    let size: Slot?
    /// For a list or map that WITH writes out, the slots of its parts.
    let parts: PartSlots?
    /// For a list of nothing but nodes, or of nothing but relationships, which of them it has.
    let entities: VariableType?

    init(
        name: String, slot: Slot, type: VariableType, types: TypeSet? = nil, isHidden: Bool = false, size: Slot? = nil,
        entities: VariableType? = nil, columns: PathColumns? = nil, parts: PartSlots? = nil
    ) {
        self.columns = columns
        self.parts = parts
        self.size = size
        self.entities = entities
        self.name = name
        self.slot = slot
        self.type = type
        self.types = types ?? TypeSet(type)
        self.isHidden = isHidden
    }
}

/// The variables that an expression may use, in the order in which they were introduced.
struct Scope: Sendable {
    private(set) var variables: [Variable] = []
    /// The index of each variable, if there are more than a few.
    private var places: [CodeUnitKey: Int] = [:]
    private static let linearCountMaximum = 16
    private var hiddenCount = 0

    func find(_ name: String) -> Variable? { place(of: name).map { variables[$0] } }

    private func place(of name: String) -> Int? {
        variables.count > Self.linearCountMaximum
            ? places[CodeUnitKey(name)] : variables.firstIndex { codeUnitsEqual($0.name, name) }
    }

    mutating func add(_ variable: Variable) {
        if let place = place(of: variable.name) {
            if variables.remove(at: place).isHidden { hiddenCount -= 1 }
            places = [:]
        }
        variables.append(variable)
        if variable.isHidden { hiddenCount += 1 }
        if variables.count <= Self.linearCountMaximum { return }
        if places.isEmpty {
            for (place, variable) in variables.enumerated() { places[CodeUnitKey(variable.name)] = place }
        } else {
            places[CodeUnitKey(variable.name)] = variables.count - 1
        }
    }

    /// ``Variable/entities`` for the value of an expression.
    func entities(in list: Expression) -> VariableType? {
        switch list.kind {
        case .variable(let name):
            guard let own = find(name), own.type != .path else { return nil }
            return own.columns?.all.first.map { VariableType($0.holding) } ?? own.entities
        case .function("nodes", _, _): return .node
        case .function("relationships", _, let arguments):
            guard case .variable(let name)? = arguments.first?.kind, find(name)?.type == .path else { return nil }
            return .relationship
        case .slice(let whole, _, _): return entities(in: whole)
        case .function("collect", _, let arguments):
            guard case .variable(let name)? = arguments.first?.kind, let own = find(name), own.slot.isID else {
                return nil
            }
            return own.type
        default: return nil
        }
    }

    /// Adds what a MATCH knows of a variable.
    mutating func describe(_ name: String, _ change: (inout Variable) -> Void) {
        if let place = place(of: name) { change(&variables[place]) }
    }

    var visible: [Variable] { hiddenCount == 0 ? variables : variables.filter { !$0.isHidden } }

    /// Removes the variables without a name. They are mostly the last ones. A long statement does this once for each
    /// clause.
    mutating func removeHidden() {
        var kept: [Variable] = []
        while hiddenCount > 0, let last = variables.popLast() {
            places[CodeUnitKey(last.name)] = nil
            if last.isHidden { hiddenCount -= 1 } else { kept.append(last) }
        }
        // A few variables are found without `places`, and `add` does not update it then.
        if variables.count <= Self.linearCountMaximum { places = [:] }
        for variable in kept.reversed() { add(variable) }
    }
}
