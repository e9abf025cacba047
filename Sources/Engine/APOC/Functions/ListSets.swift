internal import GraphModel
internal import ProcedureAPI

/// Lists as sets. Hashing a long list takes a while and much memory, so each element is a step of the statement.
struct ListSets {
    /// A place in a hash table that may be about to double, and one in the result.
    private static let entryByteCount = 128

    private let context: any ProcedureContext

    init(_ context: any ProcedureContext) { self.context = context }

    /// Called for each element that is hashed, with the number of those in the table.
    private func step(entryCount: Int) throws(GraphError) {
        try context.step(1)
        if entryCount % 4096 == 4095 { try context.reserve(scratchByteCount: entryCount * Self.entryByteCount) }
    }

    /// Each element once, in the order of first appearance.
    func distinct(_ list: [Value]) throws(GraphError) -> [Value] {
        var known: Set<Value> = []
        return try filter(list) { known.insert($0).inserted }
    }

    /// The elements of a list that another has too, or those that it lacks.
    func elements(of list: [Value], in others: [Value], arePresent: Bool) throws(GraphError) -> [Value] {
        var known: Set<Value> = []
        for element in others {
            try step(entryCount: known.count)
            known.insert(element)
        }
        return try filter(list) { known.contains($0) == arePresent }
    }

    func frequencies(_ list: [Value]) throws(GraphError) -> [(item: Value, count: Int)] {
        var places: [Value: Int] = [:]
        var result: [(item: Value, count: Int)] = []
        for element in list {
            try step(entryCount: places.count)
            if let place = places[element] {
                result[place].count += 1
            } else {
                places[element] = result.count
                result.append((element, 1))
            }
        }
        return result
    }

    private func filter(_ list: [Value], _ isKept: (Value) -> Bool) throws(GraphError) -> [Value] {
        var result: [Value] = []
        for element in list {
            try step(entryCount: result.count)
            if isKept(element) { result.append(element) }
        }
        return result
    }
}
