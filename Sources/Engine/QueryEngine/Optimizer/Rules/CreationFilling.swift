extension Optimizer {
    /// Removes the barrier from `CREATE (n) SET n = row`, so that a batch can be created with its properties.
    ///
    /// The CREATE reads no property. The SET reads only what was bound before, and changes only the new entity of its own
    /// row. So no row can see whether another one has been created or filled.
    func fillCreationsAtOnce() {
        for index in steps.indices.dropLast(2).reversed() {
            guard case .create(let creations) = steps[index], case .eager = steps[index + 1],
                case .update(let updates) = steps[index + 2], MapFilling(of: creations, by: updates) != nil
            else { continue }
            steps.remove(at: index + 1)
        }
    }
}
