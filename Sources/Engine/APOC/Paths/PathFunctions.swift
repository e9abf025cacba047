internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Functions that take paths apart and put them together.
enum PathFunctions {
    static let all: [UserFunction] = [
        UserFunction(
            "apoc.path.elements", [Parameter("path", .path)], .list, "The nodes and relationships of a path in turn."
        ) { _, arguments throws(GraphError) in .list(try path(0, of: arguments).elements) },
        UserFunction(
            "apoc.path.create", [.node("startNode"), Parameter("rels", .relationships, byDefault: .list([]))], .path,
            traits: .readsEntities, "The path from a node over some relationships, in either direction."
        ) { context, arguments throws(GraphError) in
            var nodes = [try arguments.node(0)]
            var relationships: [RelationshipID] = []
            for element in try arguments.list(1) where !element.isNull {
                guard case .relationship(let id) = element else {
                    throw arguments.wrong(1, "a list of relationships", element)
                }
                let record = try context.record(id)
                let last = nodes[nodes.count - 1]
                guard record.start == last || record.end == last else {
                    throw arguments.invalid(
                        "relationship \(id.rawValue) does not touch node \(last.rawValue), which the path has reached")
                }
                nodes.append(record.start == last ? record.end : record.start)
                relationships.append(id)
            }
            return .path(Path(nodes: nodes, relationships: relationships))
        },
        UserFunction(
            "apoc.path.slice", [Parameter("path", .path), .integer("offset", 0), .integer("length", -1)], .path,
            "The part of a path behind `offset` relationships, with at most `length` of them."
        ) { _, arguments throws(GraphError) in
            let whole = try path(0, of: arguments)
            let length = Int(try arguments.integer(2))
            let rest = whole.relationships.dropFirst(max(0, Int(try arguments.integer(1))))
            let kept = rest.prefix(length < 0 ? .max : length)
            return .path(Path(nodes: Array(whole.nodes[kept.startIndex...kept.endIndex]), relationships: Array(kept)))
        },
        UserFunction(
            "apoc.path.combine", [Parameter("path1", .path), Parameter("path2", .path)], .path, traits: .takesNull,
            "One path followed by another that begins at its end."
        ) { _, arguments throws(GraphError) in
            if arguments[0].isNull { return arguments[1].isNull ? .null : .path(try path(1, of: arguments)) }
            let first = try path(0, of: arguments)
            if arguments[1].isNull { return .path(first) }
            let second = try path(1, of: arguments)
            guard first.nodes.last == second.nodes.first else {
                throw arguments.invalid("the second path does not begin where the first one ends")
            }
            return .path(
                Path(
                    nodes: first.nodes + second.nodes.dropFirst(),
                    relationships: first.relationships + second.relationships))
        },
    ]

    private static func path(_ index: Int, of arguments: Arguments) throws(GraphError) -> Path {
        guard case .path(let path) = arguments[index] else { throw arguments.wrong(index, "a path", arguments[index]) }
        return path
    }
}
