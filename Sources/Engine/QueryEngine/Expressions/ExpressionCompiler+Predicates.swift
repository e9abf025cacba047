internal import MartletText
internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage

extension ExpressionCompiler {
    mutating func predicate(_ expression: Expression) throws(GraphError) -> Predicate {
        if substitution(expression) == nil {
            switch expression.kind {
            case .not(let operand):
                let operand = try predicate(operand)
                return { frame, row throws(GraphError) in !(try operand(frame, row)) }
            case .and(let left, let right): return try and(left, right)
            case .or(let left, let right): return try or(left, right)
            case .xor(let left, let right):
                let left = try predicate(left)
                let right = try predicate(right)
                return { frame, row throws(GraphError) in
                    let (a, b) = (try left(frame, row), try right(frame, row))
                    return a == .unknown || b == .unknown ? .unknown : Truth(a != b)
                }
            case .compare(let comparison, let left, let right): return try comparing(comparison, left, right)
            case .isNull(let operand): return try isNull(operand)
            case .in(let element, let list): return try contained(element, list)
            case .stringMatch(let match, let left, let right): return try stringMatch(match, left, right)
            case .hasLabels(let entity, let labels): return try hasLabels(entity, labels)
            case .quantifier(let quantifier, let variable, let list, let predicate):
                return try withMissingRule(try quantified(quantifier, variable, list, predicate), list)
            case .pattern(let part): return try exists(part, expression.offset)
            case .subquery(.exists, let body):
                if let part = expression.barePattern, part.selector == nil,
                    let test = try connection(part, expression.offset)
                {
                    return test
                }
                return try exists(body, expression.offset)
            case .function(let name, _, let arguments) where name == "has" || name == "exists":
                return try has(name, arguments, expression)
            default: break
            }
        }
        let value = try evaluator(expression)
        return { frame, row throws(GraphError) in
            switch try value(frame, row) {
            case .boolean(let flag): return Truth(flag)
            case .null: return .unknown
            case .list(let list): return Truth(!list.elements.isEmpty)
            case let other:
                throw GraphError(.typeError, "expected true or false, not a value of type \(other.kindName)")
            }
        }
    }

    private mutating func and(_ left: Expression, _ right: Expression) throws(GraphError) -> Predicate {
        let left = try predicate(left)
        let right = try predicate(right)
        return { frame, row throws(GraphError) in
            let first = try left(frame, row)
            if first == .false { return .false }
            let second = try right(frame, row)
            return second == .false ? .false : (first == .true && second == .true ? .true : .unknown)
        }
    }

    private mutating func or(_ left: Expression, _ right: Expression) throws(GraphError) -> Predicate {
        let left = try predicate(left)
        let right = try predicate(right)
        return { frame, row throws(GraphError) in
            let first = try left(frame, row)
            if first == .true { return .true }
            let second = try right(frame, row)
            return second == .true ? .true : (first == .false && second == .false ? .false : .unknown)
        }
    }

    // MARK: Comparisons

    private mutating func comparing(
        _ comparison: Expression.Comparison, _ left: Expression, _ right: Expression
    ) throws(GraphError) -> Predicate {
        if let fused = try fused(comparison, left, right) { return fused }
        let test: Predicate
        let a = try evaluator(left)
        let b = try evaluator(right)
        if context.dialect == .cypher9 {
            test = { frame, row throws(GraphError) in
                Comparing.compare9(comparison, try a(frame, row), try b(frame, row))
            }
        } else {
            test = { frame, row throws(GraphError) in
                try Comparing.compare18(comparison, try a(frame, row), try b(frame, row))
            }
        }
        return try withMissingRule(test, left, right)
    }

    /// When p is missing, a comparison with `n.p?` is true, and one with `n.p!` is false. The same holds for
    /// quantifiers such as `any(y in n.p? WHERE …)`.
    private mutating func withMissingRule(
        _ test: @escaping Predicate, _ sides: Expression...
    ) throws(GraphError) -> Predicate {
        var result = test
        for side in sides {
            guard case .property(_, _, let missing) = side.kind, missing != .byDialect else { continue }
            let property = try evaluator(side)
            let outcome: Truth = missing == .null ? .true : .false
            let inner = result
            result = { frame, row throws(GraphError) in
                try property(frame, row).isNull ? outcome : try inner(frame, row)
            }
        }
        return result
    }

    /// Makes a single closure for some common comparisons. It needs no `Value` for both sides. nil for all others.
    private mutating func fused(
        _ comparison: Expression.Comparison, _ left: Expression, _ right: Expression
    ) throws(GraphError) -> Predicate? {
        // Nodes and relationships are compared by id.
        if comparison == .equal || comparison == .notEqual, let a = try entitySlot(left), let b = try entitySlot(right),
            a.holding == b.holding, context.dialect == .cypher9
        {
            slots.insert(a)
            slots.insert(b)
            let (x, y, wanted) = (a.index, b.index, comparison == .equal)
            return { frame, row in
                let (p, q) = (frame.batch.columns[x].ids[row], frame.batch.columns[y].ids[row])
                return p == noID || q == noID ? .unknown : Truth((p == q) == wanted)
            }
        }
        // A property compared with an integer constant.
        if case .property(let entity, let key, .byDialect) = left.kind,
            case .literal(.integer(let constant)) = right.kind,
            context.dialect == .cypher9, substitution(left) == nil, let slot = try entitySlot(entity),
            slot.holding == .node
        {
            slots.insert(slot)
            let name = context.references.name(.propertyKey, key)
            let index = slot.index
            return { frame, row throws(GraphError) in
                let id = frame.batch.columns[index].ids[row]
                if id == noID { return .unknown }
                switch try frame.property(name, ofNode: id, false) {
                case .integer(let number):
                    return Truth(Comparing.holds(comparison, number < constant ? -1 : (number == constant ? 0 : 1)))
                case let other: return Comparing.compare9(comparison, other, .integer(constant))
                }
            }
        }
        return nil
    }

    private mutating func isNull(_ operand: Expression) throws(GraphError) -> Predicate {
        if let slot = try entitySlot(operand) {
            slots.insert(slot)
            let index = slot.index
            return { frame, row in Truth(frame.batch.columns[index].ids[row] == noID) }
        }
        // IS NULL does not fail when a property is missing.
        var operand = operand
        if case .property(let entity, let key, .byDialect) = operand.kind, substitution(operand) == nil {
            operand = Expression(.property(entity, key: key, missing: .null), at: operand.offset)
        }
        let value = try evaluator(operand)
        return { frame, row throws(GraphError) in Truth(try value(frame, row).isNull) }
    }

    private mutating func has(
        _ name: String, _ arguments: [Expression], _ expression: Expression
    ) throws(GraphError) -> Predicate {
        guard arguments.count == 1 else { throw wrongCount(name, "1", arguments.count, expression.offset) }
        if case .pattern(let part) = arguments[0].kind, name == "exists" {
            return try exists(part, arguments[0].offset)
        }
        switch arguments[0].kind {
        case .property: break
        case .subscripted where name == "exists": break
        default: throw context.fail("\(name)() takes a property, like n.name", at: arguments[0].offset)
        }
        let isNull = try isNull(arguments[0])
        return { frame, row throws(GraphError) in !(try isNull(frame, row)) }
    }

    // MARK: IN

    private mutating func contained(_ element: Expression, _ list: Expression) throws(GraphError) -> Predicate {
        if let counted = counted(element, in: list) { return counted }
        let value = try evaluator(element)
        let listValue = Self.requiringList(try evaluator(ofList: list), ifParameter: list)
        let number = context.references.listSearch()
        let test: Predicate = { frame, row throws(GraphError) in
            let value = try value(frame, row)
            switch try listValue(frame, row) {
            case .list(let list):
                if list.elements.count > 4, let truth = frame.listSearches[number].set(of: list)?.contains(value) {
                    return truth
                }
                try frame.step(list.elements.count)
                return Self.isContained(value, list)
            case .null: return .unknown
            case let single: return Comparing.equal(value, single)
            }
        }
        return try withMissingRule(test, element, list)
    }

    private static func isContained(_ value: Value, _ list: ListValue) -> Truth {
        var result = Truth.false
        for element in list.elements {
            switch Comparing.equal(value, element) {
            case .true: return .true
            case .unknown: result = .unknown
            case .false: break
            }
        }
        return result
    }

    // MARK: Strings, labels

    private mutating func stringMatch(
        _ match: Expression.StringMatch, _ left: Expression, _ right: Expression
    ) throws(GraphError) -> Predicate {
        if case .regularExpression = match, case .literal(.string(let pattern)) = right.kind {
            // A malformed constant pattern is an error in the query's text.
            do throws(GraphError) { _ = try RegularExpression(pattern.text) } catch {
                throw context.fail(error.message, at: right.offset)
            }
        }
        let a = try evaluator(left)
        let b = try evaluator(right)
        let test: Predicate = { frame, row throws(GraphError) in
            switch (try a(frame, row), try b(frame, row)) {
            case (.string(let text), .string(let other)):
                switch match {
                case .startsWith: return Truth(text.text.utf8.starts(with: other.text.utf8))
                case .endsWith: return Truth(text.text.utf8.reversed().starts(with: other.text.utf8.reversed()))
                case .contains: return Truth(firstOffset(of: other.text, in: text.text) != nil)
                case .regularExpression:
                    return Truth(try frame.patterns.expression(other).matchesAll(of: text.text, frame.control))
                }
            case (_, .string), (_, .null): return .unknown
            case (_, let pattern):
                if case .regularExpression = match {
                    throw GraphError(
                        .typeError, "=~ needs a string on its right, not a value of type \(pattern.kindName)")
                }
                return .unknown
            }
        }
        return try withMissingRule(test, left, right)
    }

    private mutating func hasLabels(_ entity: Expression, _ labels: [String]) throws(GraphError) -> Predicate {
        if case .variable(let name) = entity.kind, local(name) == nil, let variable = scope.find(name),
            variable.type != .node,
            variable.type != .any, variable.type != .relationship
        {
            throw context.fail("`\(name)` is \(variable.type.text), only nodes have labels", at: entity.offset)
        }
        let names = labels.map { context.references.name(.label, $0) }
        let types = labels.map { context.references.name(.relationshipType, $0) }
        if let slot = try entitySlot(entity) {
            slots.insert(slot)
            let index = slot.index
            if slot.holding == .relationship {
                return { frame, row in
                    let id = frame.batch.columns[index].ids[row]
                    return id == noID ? .unknown : Self.hasTypes(frame, types, RelationshipID(id))
                }
            }
            return { frame, row in
                let id = frame.batch.columns[index].ids[row]
                return id == noID ? .unknown : Self.hasLabels(frame, names, NodeID(id))
            }
        }
        let value = try evaluator(entity)
        return { frame, row throws(GraphError) in
            switch try value(frame, row) {
            case .null: return .unknown
            case .node(let id): return Self.hasLabels(frame, names, id)
            case .relationship(let id): return Self.hasTypes(frame, types, id)
            case let other: throw GraphError(.typeError, "a value of type \(other.kindName) has no labels")
            }
        }
    }

    /// Whether the type of a relationship is each of these.
    private static func hasTypes(_ frame: Frame, _ names: [Int], _ id: RelationshipID) -> Truth {
        guard let record = frame.transaction.relationshipOrDeleted(id) else { return .false }
        if Value.relationship(id).isVirtual {
            let type = frame.transaction.name(.relationshipType, record.type)
            return Truth(names.allSatisfy { codeUnitsEqual(frame.name($0), type) })
        }
        return Truth(names.allSatisfy { frame.token($0) == record.type })
    }

    private static func hasLabels(_ frame: Frame, _ names: [Int], _ node: NodeID) -> Truth {
        // The store need not know the labels of a virtual node.
        if Value.node(node).isVirtual {
            let own = frame.transaction.labels(of: node).map { frame.transaction.name(.label, $0) }
            return Truth(names.allSatisfy { name in own.contains { codeUnitsEqual($0, frame.name(name)) } })
        }
        for name in names {
            let token = frame.token(name)
            if token == noToken || !frame.transaction.hasLabel(token, node) { return .false }
        }
        return .true
    }
}
