internal import Cypher
internal import GraphModel

extension [Step] {
    /// Leaves out the paths, values and aggregates that nothing reads, unless computing them may fail. A collected list of which
    /// only the size is read becomes a count.
    func withoutUnreadValues(needed: Set<Slot>) -> [Step] {
        // Backwards, with the slots that are needed before and behind the last of these steps.
        var result: [Step] = []
        var (live, liveBehind) = (needed, needed)
        for var step in reversed() {
            if case .path(let slot, _) = step, !live.contains(slot) { continue }
            if case .project(let items) = step {
                let kept = items.filter {
                    live.contains($0.slot) || $0.expression.mayFail && !$0.expression.isPropertyOfPath
                }
                if kept.isEmpty { continue }
                step = .project(kept)
            } else if case .aggregate(let keys, var aggregates) = step {
                if case .project(var sizes)? = result.last {
                    aggregates.countLists(&sizes, unlessIn: liveBehind)
                    result.removeLast()
                    if !sizes.isEmpty { result.append(.project(sizes)) }
                    live = liveBehind.union(sizes.flatMap(\.expression.slots))
                }
                step = .aggregate(keys: keys, aggregates: aggregates.filter { live.contains($0.slot) || $0.mayFail })
            }
            result.append(step)
            (live, liveBehind) = ([step].liveSlots(after: live)[0], live)
        }
        return result.reversed()
    }
}

extension [Step.Aggregate] {
    /// Lets counts fill the slots of the sizes of lists that nothing else reads, and removes these sizes.
    fileprivate mutating func countLists(
        _ sizes: inout [(expression: Compiled, slot: Slot)], unlessIn needed: Set<Slot>
    ) {
        for (index, own) in enumerated() where own.function == .collect && !needed.contains(own.slot) {
            let readers = sizes.indices.filter { sizes[$0].expression.slots.contains(own.slot) }
            guard readers.count == 1, case .size = sizes[readers[0]].expression.shape else { continue }
            self[index] = own.size(in: sizes.remove(at: readers[0]).slot)
        }
    }
}

extension Step.Aggregate {
    /// The count that gives the size of what `collect` makes.
    func size(in slot: Slot) -> Self {
        let countsRows = !isDistinct && argument.map { $0.isKeyOfParts && !$0.mayFail } == true
        return .init(
            function: .count, argument: countsRows ? nil : argument, argumentSlot: argumentSlot, isDistinct: isDistinct,
            slot: slot, text: "size of \(text)")
    }

    fileprivate var mayFail: Bool { function != .count && function != .collect || argument?.mayFail == true }
}

extension Expression {
    /// Whether it lists one property of the nodes or relationships of a path. That cannot fail. Such a list is often read
    /// only by a condition, which has moved into the walk.
    func isPropertyOfPath(in scope: Scope) -> Bool {
        func type(_ part: Expression?) -> VariableType? {
            if case .variable(let name)? = part?.kind { scope.find(name)?.type } else { nil }
        }
        guard let list = mappedProperty?.list else { return false }
        switch list.kind {
        case .function("nodes", _, let arguments), .function("relationships", _, let arguments):
            return type(arguments.first) == .path
        default: return type(list) == .relationships
        }
    }
}

extension Compiled {
    /// Whether it may give an error in a query in openCypher that only reads.
    var mayFail: Bool {
        guard case .other = shape else { return false }
        return composite?.parts.contains(where: \.mayFail) ?? true
    }
}
