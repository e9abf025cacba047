internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.atomic.*`: a property is read and changed, and no concurrent change of it is lost.
///
/// They need nothing of their own for that. A statement that changes an entity locks it, and runs again or fails with a transient
/// error if it has read an outdated value. So `retryAttempts` has no effect.
enum AtomicProcedures {
    private typealias Change = @Sendable (_ old: Value, Arguments, any ProcedureContext) throws(GraphError) -> Value

    static let all: [UserProcedure] = [
        calculating("add", "+", "Adds a number to a property."),
        calculating("subtract", "-", "Subtracts a number from a property."),
        changing("concat", [.string("string")], "Appends a string to a property.") {
            old, arguments, _ throws(GraphError) in
            .string(old.javaText + (try arguments.string(2)))
        },
        changing(
            "insert", [.integer("position"), .any("value")],
            "Inserts a value into a list property; at its end if it is shorter."
        ) {
            old, arguments, _ throws(GraphError) in
            var list = old.asList
            list.insert(arguments[3], at: min(try arguments.count(2), list.count))
            return .list(list)
        },
        changing("remove", [.integer("position")], "Removes the value at an index from a list property.") {
            old, arguments, _ throws(GraphError) in
            var list = old.asList
            let index = try arguments.count(2)
            guard index < list.count else {
                throw arguments.invalid("`position` is \(index), and the list has \(list.count) values")
            }
            list.remove(at: index)
            return .list(list)
        },
        changing("update", [.string("operation")], "Sets a property to an expression, in which `n` is the entity.") {
            _, arguments, context throws(GraphError) in
            let statement = ComposedStatement.written("WITH $container AS n RETURN " + (try arguments.string(2)))
            return try context.values(of: statement, ["container": arguments[0]], mayWrite: false).first ?? .null
        },
    ]

    private static func calculating(_ name: String, _ symbol: String, _ summary: String) -> UserProcedure {
        changing(name, [.any("number")], summary) { old, arguments, context throws(GraphError) in
            guard arguments[2].asDouble != nil else { throw arguments.wrong(2, "a number", arguments[2]) }
            guard old.asDouble != nil else {
                throw arguments.invalid("the property is no number, but a \(old.kindName)")
            }
            var operand = arguments[2]
            // JavaScript sends every number as a float, which must not change the type of a counter.
            if case .integer = old { operand = operand.asIntegerIfWhole }
            let statement = ComposedStatement.written("RETURN $old \(symbol) $number")
            return try context.values(of: statement, ["old": old, "number": operand], mayWrite: false).first ?? .null
        }
    }

    private static func changing(_ name: String, _ operands: [Parameter], _ summary: String, _ change: @escaping Change)
        -> UserProcedure
    {
        UserProcedure(
            "apoc.atomic.\(name)",
            [.any("container"), .string("propertyName")] + operands + [.integer("retryAttempts", 5)],
            gives: ["container": .any, "property": .string, "oldValue": .any, "newValue": .any], mode: .write, summary
        ) { context, arguments throws(GraphError) in
            switch arguments[0] {
            case .node, .relationship: break
            default: throw arguments.wrong(0, "a node or a relationship", arguments[0])
            }
            let key = try arguments.string(1)
            guard let old = MapValue(try context.properties(of: arguments[0]))[key] else {
                throw arguments.invalid(
                    "the \(arguments[0].kindName.lowercased()) has no property `\(key.prefix(100))`: set it first")
            }
            let new = try change(old, arguments, context)
            try context.set(key, new, of: arguments[0])
            return [[arguments[0], arguments[1], old, new]]
        }
    }
}
