import GraphModel
import Storage
import TestSupport
import Testing

/// A migration gives the ids of deleted entities to new ones. Every way to read must show the one of its snapshot.
@Suite struct ReusedIDTests {
    /// Random changes among few ids, so that most new entities get a used one.
    private struct Source {
        var workload: RandomWorkload
        var model = ModelGraph()
        private var deleted: Set<EntityID> = []

        init(seed: UInt64) { workload = RandomWorkload(seed: seed) }

        mutating func number(below end: Int) -> Int { Int.random(in: 0..<end, using: &workload.generator) }

        mutating func batch() -> [MigrationChange] {
            deleted = []
            return (0...number(below: 10)).flatMap { _ in number(below: 4) == 0 ? changeNode() : changeRelationship() }
        }

        private mutating func properties() -> [String: Value] {
            switch number(below: 3) {
            case 0: [:]
            case 1: ["a": .integer(Int64(number(below: 3)))]
            default: ["a": .integer(Int64(number(below: 3))), workload.pick(["b", "name"]): workload.value()]
            }
        }

        private mutating func changeNode() -> [MigrationChange] {
            let id = UInt64(number(below: 20))
            let labels = Set((0..<number(below: 3)).map { _ in workload.pick(RandomWorkload.labels) })
            let new = properties()
            if deleted.contains(.node(NodeID(id))) { return [] }
            if model.nodes[id] == nil {
                model.nodes[id] = .init(labels: labels, properties: new)
                return [.createNode(id, labels: labels.sorted(), new.sorted { $0.key < $1.key })]
            }
            if number(below: 2) == 0 {
                model.nodes[id]?.labels = labels
                model.nodes[id]?.properties.merge(new) { $1 }
                return [.changeNode(id, labels: labels.sorted(), new.sorted { $0.key < $1.key })]
            }
            let attached = model.relationships.filter { $0.value.start == id || $0.value.end == id }.keys.sorted()
            model.nodes[id] = nil
            deleted.insert(.node(NodeID(id)))
            return attached.map { delete(relationship: $0) } + [.deleteNode(id)]
        }

        private mutating func changeRelationship() -> [MigrationChange] {
            let id = UInt64(number(below: 40))
            let new = properties()
            if deleted.contains(.relationship(RelationshipID(id))) || model.nodes.isEmpty { return [] }
            if model.relationships[id] == nil {
                // Often the ends and the type that the id had before.
                let nodes = Array(model.nodes.keys.sorted().prefix(number(below: 2) == 0 ? 2 : .max))
                let link = ModelGraph.Relationship(
                    type: workload.pick(RandomWorkload.types), start: workload.pick(nodes), end: workload.pick(nodes),
                    properties: new)
                model.relationships[id] = link
                let sorted = new.sorted { $0.key < $1.key }
                return [.createRelationship(id, type: link.type, start: link.start, end: link.end, sorted)]
            }
            if number(below: 3) > 0 { return [delete(relationship: id)] }
            model.relationships[id]?.properties["a"] = new["a"]
            return [.changeRelationship(id, [("a", new["a"] ?? .null)])]
        }

        private mutating func delete(relationship id: UInt64) -> MigrationChange {
            model.relationships[id] = nil
            deleted.insert(.relationship(RelationshipID(id)))
            return .deleteRelationship(id)
        }
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func everySnapshotAgreesWithAPlainModel(seed: UInt64) throws {
        let target = try MigratedStore(hasDeltas: seed.isMultiple(of: 2))
        try target.apply([], .copying)
        try target.apply([
            .createRule(.init(.index, name: "ofNodes", .node, tokens: ["Person"], keys: ["a"])),
            .createRule(.init(.index, name: "ofLinks", .relationship, tokens: ["KNOWS"], keys: ["a"])),
        ])
        try target.committer.finishSchemaWork()
        var source = Source(seed: seed)
        var snapshots: [(read: Transaction, model: ModelGraph)] = []
        func commit() throws {
            try target.apply(source.batch())
            snapshots = snapshots.suffix(2) + [(target.store.beginRead(), source.model)]
        }
        for round in 0..<200 {
            try commit()
            switch source.number(below: 30) {
            case 0: try target.store.checkpoint()
            // That leaves an overlay more.
            case 1, 2: try target.store.checkpoint { true }
            case 3:
                var commitCount = 0
                try target.store.checkpoint {
                    commitCount += 1
                    if commitCount <= 4 { #expect(throws: Never.self) { try commit() } }
                    return false
                }
            case 4:
                snapshots = []
                try target.reopen()
            default: break
            }
            for (read, model) in snapshots.prefix(1) + [(target.store.beginRead(), source.model)] {
                try verify(read, model, "seed \(seed), round \(round)")
            }
        }
        try target.store.checkpoint()
        #expect(target.store.check().isConsistent)
    }

    private func verify(_ read: Transaction, _ model: ModelGraph, _ comment: Comment) throws {
        try #require(ModelGraph(reading: read) == model, comment)
        let links = ContiguousArray(model.relationships.keys.sorted())
        for direction in [Direction.outgoing, .incoming] {
            for type in [nil, "KNOWS"] {
                let found = ModelGraph.adjacency(read, direction, type: type)
                try #require(found == model.adjacency(direction, type: type), comment)
            }
        }
        let vector = Vector()
        read.readKinds(of: links, areNodes: false, into: vector)
        let types = links.indices.map { read.name(.relationshipType, TokenID(clamping: vector.cells.words[$0])) }
        try #require(types == links.map { model.relationships[$0]?.type }, comment)
        let known = links.filter { model.relationships[$0]?.type == "KNOWS" }
        var scanned: ContiguousArray<UInt64> = []
        var cursor: UInt64 = 0
        while read.scanRelationships(
            type: read.token(.relationshipType, "KNOWS"), cursor: &cursor, limit: 5, into: &scanned)
        {}
        try #require(Array(scanned) == Array(known), comment)
        try verifyValues(read, model, links, comment)
    }

    /// As a column, and through the indexes.
    private func verifyValues(
        _ read: Transaction, _ model: ModelGraph, _ links: ContiguousArray<UInt64>, _ comment: Comment
    ) throws {
        let vector = Vector()
        try #require(read.read(try #require(read.token(.propertyKey, "a")), of: links, areNodes: false, into: vector))
        let column = links.indices.map { row -> Value? in
            vector.kind == .null || vector.hasNulls && vector.cells.isNull[row]
                ? nil : .integer(vector.cells.words[row])
        }
        try #require(column == links.map { model.relationships[$0]?.properties["a"] }, comment)
        let one = Value.integer(1)
        let wanted = [
            "ofNodes": model.nodes.filter { $1.labels.contains("Person") && $1.properties["a"] == one }.keys.sorted(),
            "ofLinks": model.relationships.filter { $1.type == "KNOWS" && $1.properties["a"] == one }.keys.sorted(),
        ]
        for (name, ids) in wanted {
            var found: ContiguousArray<UInt64> = []
            try read.seek(try #require(read.schemaRule(named: name)).id, equals: one, into: &found)
            try #require(Array(found) == ids, comment)
        }
    }
}
