/// The SET of `CREATE (n) SET n = row`: it gives a new entity all entries of a variable, or of one entry of a variable.
struct MapFilling: Sendable {
    let source: Evaluator
    /// The same SET for a single row.
    let assignment: Assignment

    /// nil unless the CREATE makes only that entity, and without properties.
    init?(of creations: [Step.Creation], by updates: [Step.Update]) {
        guard creations.count == 1, updates.count == 1, case .all(let entity, let map, _) = updates[0],
            case .slot(let target) = entity.shape, !map.slots.contains(where: \.isID)
        else { return nil }
        switch creations[0] {
        case .node(target, _, .none), .relationship(target, .name, _, _, .none): break
        case .node, .relationship: return nil
        }
        switch (map.shape, map.vector) {
        case (.slot, _), (_, .entry?): break
        default: return nil
        }
        source = map.evaluate
        assignment = updates[0].assignment
    }
}
