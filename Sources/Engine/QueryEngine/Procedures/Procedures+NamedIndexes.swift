internal import ProcedureAPI
internal import GraphModel
internal import Storage

// Named indexes, for clients that have only Cypher. They need the same privileges as the REST routes.
extension Procedure {
    private static let index = [Parameter("kind", .string), Parameter("name", .string)]
    private static let entry = [Parameter("entity", .any), Parameter("name", .string)]

    static let namedIndexProcedures = [
        Procedure(
            "martlet.index.list", gives: ["kind": .string, "name": .string, "config": .map], "All named indexes."
        ) {
            frame, _ in
            [.node, .relationship].flatMap(frame.transaction.manualIndexes).map { index in
                let settings = index.configuration.sorted { $0.key < $1.key }.map { ($0.key, Value.string($0.value)) }
                return [
                    .string(index.entity == .node ? "node" : "relationship"), .string(index.name),
                    .map(MapValue(settings)),
                ]
            }
        },
        Procedure(
            "martlet.index.create", index + [Parameter("config", .map, byDefault: .null)], gives: [:], mode: .write,
            needs: .createNames, "Creates a named index of the kind node or relationship."
        ) { frame, arguments throws(GraphError) in
            let settings = try arguments.map(2).entries.map { ($0.key, IndexedValue($0.value).text) }
            _ = try frame.transaction.createManualIndex(
                try arguments.kind, named: try arguments.string(1), configuration: Dictionary(settings) { $1 })
            return []
        },
        Procedure("martlet.index.drop", index, gives: [:], mode: .schema, "Drops a named index.") {
            frame, arguments throws(GraphError) in
            try frame.transaction.dropManualIndex(try arguments.kind, named: try arguments.string(1))
            return []
        },
        Procedure(
            "martlet.index.add", entry + [Parameter("key", .string), Parameter("value", .any)], gives: [:],
            mode: .write,
            "Adds a node or relationship to a named index."
        ) { frame, arguments throws(GraphError) in
            let (entity, name, key) = try (arguments.entity, arguments.string(1), arguments.string(2))
            guard arguments[3].isStorable, !arguments[3].isNull else {
                throw GraphError(
                    .typeError, "the value for \(key) is of type \(arguments[3].kindName); it must fit a property")
            }
            for value in IndexedValue.values(of: arguments[3]) {
                try frame.transaction.add(entity, toIndex: name, key: key, value: value)
            }
            return []
        },
        Procedure(
            "martlet.index.remove",
            entry + [Parameter("key", .string, byDefault: .null), Parameter("value", .any, byDefault: .null)],
            gives: [:],
            mode: .write, "Removes the entries of a node or relationship from a named index."
        ) { frame, arguments throws(GraphError) in
            try frame.transaction.remove(
                try arguments.entity, fromIndex: try arguments.string(1),
                key: arguments[2].isNull ? nil : try arguments.string(2),
                value: arguments[3].isNull ? nil : IndexedValue(arguments[3]))
            return []
        },
    ]
}

// What the first argument of these procedures names.
extension Arguments {
    fileprivate var kind: SchemaRule.EntityKind {
        get throws(GraphError) {
            switch try string(0).lowercased() {
            case "node": .node
            case "relationship": .relationship
            case let other:
                throw GraphError(.argumentError, "the kind of an index is node or relationship, not \(other)")
            }
        }
    }

    fileprivate var entity: EntityID {
        get throws(GraphError) {
            if case .relationship(let id) = self[0] { .relationship(id) } else { .node(try node(0)) }
        }
    }
}
