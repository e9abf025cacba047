internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage

/// Some nodes with a label, or some relationships of a type, from all over the store. The planner tries conditions on
/// them to learn how many entities pass.
struct Sample {
    private let context: PlanContext
    private let type: VariableType
    private let ids: ContiguousArray<UInt64>

    /// The number of entities that a sample aims at. It then tells shares down to about half a percent.
    private static let wantedCount: UInt64 = 256

    /// - Parameter token: the label or type; nil for all nodes or relationships.
    init(of type: VariableType, _ token: TokenID?, _ context: PlanContext) {
        (self.context, self.type) = (context, type)
        ids =
            type == .node
            ? context.transaction.sampleNodes(label: token, count: Int(Self.wantedCount))
            : Self.relationships(token, context.transaction)
    }

    private static func relationships(_ token: TokenID?, _ transaction: Transaction) -> ContiguousArray<UInt64> {
        var range = 0..<transaction.relationshipIDEnd
        var ids: ContiguousArray<UInt64> = []
        // The entities may fill only a small part of the ids. Then a second round looks only there.
        for _ in 0..<2 where ids.count < Self.wantedCount / 2 {
            let length = UInt64(range.count) / Self.wantedCount + 1
            ids = []
            for start in stride(from: range.lowerBound, to: range.upperBound, by: Int(length)) {
                // At equal distances the ids could follow a period in the data.
                var cursor = start + ((start &* 0x9E37_79B9_7F4A_7C15) >> 32) % length
                let end = min(start + length, cursor + 1024)
                _ = transaction.scanRelationships(type: token, cursor: &cursor, below: end, limit: 1, into: &ids)
            }
            guard let first = ids.first, let last = ids.last else { break }
            range = first - min(first, length)..<last + length
        }
        return ids
    }

    /// The share of the entities that meet all conditions, above 0. nil when the sample is too small, or a condition fails.
    ///
    /// - Parameter conditions: read only the variable with this name, and have ``Expression/canBeSampled``.
    func share(of name: String, meeting conditions: [Expression]) -> Double? {
        guard ids.count > min(15, context.options.sampledRowCountMinimum), let count = try? count(name, conditions)
        else { return nil }
        return max(Double(count), 0.5) / Double(ids.count)
    }

    private func count(_ name: String, _ conditions: [Expression]) throws(GraphError) -> Int {
        let own = PlanContext(context.query, context.transaction, context.options, mode: .run)
        let planner = Planner(own)
        let slot = try planner.declare(name, type, at: 0)
        let list = Value.list(ids.map { .integer(Int64($0)) })
        let all = Compiled(evaluate: { _, _ in list }, slots: [], text: "")
        planner.steps = [type == .node ? .nodesByID(slot, all, .list) : .relationshipsByID(slot, all, .list)]
        for condition in conditions { try planner.add(filter: condition) }
        let logical = LogicalPlan(steps: planner.steps, columns: [(name, slot)], isWrite: false, context: own)
        // Nobody can cancel a query while it is planned.
        let control = ExecutionControl(
            deadlineNanoseconds: monotonicNanoseconds() + 100_000_000, byteCountMaximum: 8 << 20)
        var count = 0
        let execution = Execution(try Plan(logical), RunningQueries(), filter: nil)
        _ = try execution.run(in: context.transaction, parameters: [:], control: control) { batch, _ in
            count += batch.rowCount
        }
        return count
    }
}

extension Expression {
    /// Whether it computes with nothing but literals and the properties and labels of variables.
    var canBeSampled: Bool {
        switch kind {
        case .literal, .variable, .property, .list, .not, .negate, .and, .or, .xor, .compare, .arithmetic, .in,
            .stringMatch, .isNull, .hasLabels, .conditional:
            children.allSatisfy(\.canBeSampled)
        case .function(let name, _, _):
            (VectorExpression.Function.named[name] != nil || ["left", "right", "substring", "coalesce"].contains(name))
                && children.allSatisfy(\.canBeSampled)
        default: false
        }
    }
}
