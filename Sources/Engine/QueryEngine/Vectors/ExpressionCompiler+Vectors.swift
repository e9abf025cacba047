internal import Cypher
internal import GraphModel

extension ExpressionCompiler {
    /// The form for vectors of the expression that was compiled last; nil when it has none.
    func vector(_ expression: Expression) -> VectorExpression? {
        // Each part takes a vector of its own.
        guard locals.isEmpty, expression.depth <= 16, !slots.isEmpty else { return nil }
        if context.dialect == .cypher18, !expression.meansTheSameIn18 { return nil }
        return form(expression)
    }

    /// The form for the same expression if it has no other one, and reads nothing but one property.
    func vector(ofOneProperty expression: Expression, _ evaluate: @escaping Evaluator) -> VectorExpression? {
        guard context.allows(.memoisation), locals.isEmpty, slots.count == 1, let slot = slots.first, slot.isID,
            expression.depth <= 16
        else { return nil }
        var found: String?
        func readsNothingElse(_ part: Expression) -> Bool {
            guard substitution(part) == nil else { return false }
            switch part.kind {
            case .property(let subject, let key, _) where subject.isVariable && entity(subject) == slot:
                found = found ?? key
                return found.map { codeUnitsEqual($0, key) } ?? false
            // These may bind variables, or read the row in other ways.
            case .variable, .listComprehension, .quantifier, .reduce, .mapProjection: return false
            default: return !part.looksAround && part.children.allSatisfy(readsNothingElse)
            }
        }
        guard readsNothingElse(expression), let found else { return nil }
        return .ofProperty(
            slot, key: context.references.name(.propertyKey, found), evaluate, TemporalGrain(of: expression))
    }

    func form(_ expression: Expression) -> VectorExpression? {
        if let slot = substitution(expression) { return column(slot) }
        if let constant = constant(expression) { return .constant(constant) }
        if let loop = loopForm(expression) { return loop }
        switch expression.kind {
        case .variable(let name): return scope.find(name).flatMap { column($0.slot) }
        case .property(let subject, let key, _):
            if let slot = entity(subject) { return .property(slot, key: context.references.name(.propertyKey, key)) }
            guard context.dialect == .cypher9 else { return nil }
            guard subject.isVariable else { return component(key, of: subject) }
            guard case .column(let slot)? = form(subject) else { return nil }
            return .entry(slot, key: context.references.name(.propertyKey, key))
        case .hasLabels(let subject, let labels):
            guard let slot = entity(subject), slot.holding == .node, 1...8 ~= labels.count else { return nil }
            let tests = labels.map { VectorExpression.label(slot, name: context.references.name(.label, $0)) }
            return tests.dropFirst().reduce(tests[0], VectorExpression.and)
        case .compare(let comparison, let a, let b):
            if comparison == .equal || comparison == .notEqual, let x = entity(a), let y = entity(b),
                x.holding == y.holding
            {
                return .compare(comparison, .column(x), .column(y))
            }
            // Later steps look for a constant on the right.
            if constant(a) != nil { return both(b, a).map { .compare(comparison.turned, $0, $1) } }
            return both(a, b).map { .compare(comparison, $0, $1) }
        case .arithmetic(let operation, let a, let b): return both(a, b).map { .arithmetic(operation, $0, $1) }
        case .negate(let a): return form(a).map { .arithmetic(.multiply, $0, .literal(.integer(-1))) }
        case .not(let a): return form(a).map(VectorExpression.not)
        case .and(let a, let b): return both(a, b).map(VectorExpression.and)
        case .or(let a, let b): return both(a, b).map(VectorExpression.or)
        case .xor(let a, let b): return both(a, b).map(VectorExpression.xor)
        case .quantifier(let quantifier, let variable, let list, let condition):
            guard quantifier != .single, locals.isEmpty, let list = constant(list) else { return nil }
            var inner = self
            let local = inner.bind(variable)
            return inner.form(condition).map {
                let found = VectorExpression.quantified(isAny: quantifier != .all, $0, local: local, list: list)
                return quantifier == .none ? .not(found) : found
            }
        case .subscripted(let list, let index):
            if let property = property(index, of: list) { return property }
            if case .ofKind(let slot)? = form(list), constant(index) != nil { return .ofKind(slot) }
            return constant(index).flatMap { index in ofSplit(list) { .part(index, splitBy: $0) } }
        case .isNull(let a): return (entity(a).map(VectorExpression.column) ?? form(a)).map(VectorExpression.isNull)
        case .stringMatch(let match, let a, let b): return both(a, b).map { .match(match, $0, pattern: $1) }
        case .in(let a, let b):
            if case .function("keys", _, let owner) = b.kind, substitution(b) == nil, let slot = entity(owner[0]),
                let property = property(a, of: owner[0])
            {
                return .choice(.isNull(.column(slot)), .literal(.null), .not(.isNull(property)))
            }
            if let part = constant(a), let test = ofSplit(b, { .hasPart(part, splitBy: $0) }) { return test }
            if case .list(let elements) = b.kind, 1...8 ~= elements.count, a.depth <= 3, form(b) == nil {
                let tests = elements.map { Expression(.compare(.equal, a, $0), at: $0.offset) }
                return form(tests.dropFirst().reduce(tests[0]) { Expression(.or($0, $1), at: $1.offset) })
            }
            if let slot = entity(a), slot.holding == .node {
                return form(b).flatMap { $0.isGiven ? .member(slot, list: $0) : nil }
            }
            guard let (element, list) = both(a, b) else { return nil }
            if case (.constant, .ofKind) = (element, list) { return list }
            return list.isGiven ? .contained(element, list: list) : nil
        case .conditional(let subject, let branches, let otherwise): return form(subject, branches, otherwise)
        case .function(let name, _, let arguments): return reworded(expression).map(form) ?? form(name, arguments)
        case .subquery where !locals.isEmpty, .pattern where !locals.isEmpty: return nil
        case .subquery(.count, _): return degree(expression) ?? rowCounts[expression.offset]
        case .subquery(.exists, _), .pattern:
            return degree(expression)
                ?? existenceCounts[expression.offset].map { .compare(.greater, $0, .literal(.integer(0))) }
        default: return nil
        }
    }

    private func form(_ subject: Expression?, _ branches: [Expression.Branch], _ otherwise: Expression?)
        -> VectorExpression?
    {
        // The subject is computed for each branch.
        guard branches.count <= 16, subject?.depth ?? 0 <= 3, var result = otherwise.map(form) ?? .literal(.null) else {
            return nil
        }
        for branch in branches.reversed() {
            let test = subject.map { Expression(.compare(.equal, $0, branch.condition), at: $0.offset) }
            guard let (condition, value) = both(test ?? branch.condition, branch.result) else { return nil }
            result = .choice(condition, value, result)
        }
        return result
    }

    private func form(_ name: String, _ arguments: [Expression]) -> VectorExpression? {
        if name == "id" { return entity(arguments[0]).map(VectorExpression.column) }
        if name == "exists" {
            if case .pattern = arguments[0].kind { return form(arguments[0]) }
            return form(arguments[0]).map { .not(.isNull($0)) }
        }
        if name == "point.distance" || name == "distance" { return distance(arguments) }
        if name == "labels" || name == "type" { return entity(arguments[0]).map(VectorExpression.ofKind) }
        if name == "size", let count = ofSplit(arguments[0], { .partCount(splitBy: $0) }) { return count }
        if let index: Int64 = ["head": 0, "last": -1][name],
            let part = ofSplit(arguments[0], { .part({ _, _ in .integer(index) }, splitBy: $0) })
        {
            return part
        }
        let (all, constants) = (arguments.compactMap(form), arguments.dropFirst().compactMap(constant))
        guard let first = all.first, all.count == arguments.count else { return nil }
        if case .ofKind = first, all.count == 1, ["head", "last", "size"].contains(name) { return first }
        switch (name, all.count) {
        case ("coalesce", 2): return .coalesce(first, all[1])
        case ("substring", 2): return .substring(first, start: all[1], length: .literal(.integer(.max)))
        case ("substring", 3): return .substring(first, start: all[1], length: all[2])
        case ("left", 2): return .substring(first, start: .literal(.integer(0)), length: all[1])
        case ("right", 2): return .right(first, length: all[1])
        case ("replace", 3) where constants.count == 2:
            return .function(.replace(constants[0], by: constants[1]), nil, first)
        default:
            guard let function = Function.find(name, context.dialect) else { return nil }
            if all.count == 1, let own = VectorExpression.Function.named[name] ?? function.ofFloat.map({ .float($0) }) {
                return .function(own, function.body, first)
            }
            if name == "round", all.count == 2, case .literal(.integer(let places)) = arguments[1].kind, places >= 0 {
                return .function(.round(places: places), nil, first)
            }
            guard [.number, .string, .scalar].contains(function.category) else { return nil }
            if case .many = function.body { return nil }
            return .call(function.body, all)
        }
    }

    /// `n.born.year`, for the components that are numbers of the calendar, the clock or the epoch.
    private func component(_ name: String, of subject: Expression) -> VectorExpression? {
        guard let component = TemporalComponent.byLowercaseName[name.lowercased()], !component.isOfZone,
            let property = form(subject), property.isProperty
        else { return nil }
        return .function(.component(component), nil, property)
    }

    /// What a function reads of a list that `split` makes with a constant delimiter; nil for other lists.
    private func ofSplit(_ list: Expression, _ function: (@escaping Evaluator) -> VectorExpression.Function)
        -> VectorExpression?
    {
        guard case .function("split", _, let arguments) = list.kind, substitution(list) == nil,
            let delimiter = constant(arguments[1])
        else { return nil }
        return form(arguments[0]).map { .function(function(delimiter), nil, $0) }
    }

    /// `(a)-[:T]->()` as a condition, and the same within `EXISTS { }` or `COUNT { }`.
    private func degree(_ expression: Expression) -> VectorExpression? {
        guard let part = expression.barePattern, part.relationships.count == 1, part.shortest == .none,
            part.selector == nil, part.expressions.isEmpty, part.nodes.allSatisfy({ $0.labelExpression == nil })
        else { return nil }
        func isKnown(_ name: String?) -> Bool { name.flatMap(scope.find) != nil }
        let (link, isForward) = (part.relationships[0], isKnown(part.nodes[0].variable))
        let (near, far) = isForward ? (part.nodes[0], part.nodes[1]) : (part.nodes[1], part.nodes[0])
        guard link.length == nil, link.typeExpression == nil, !isKnown(link.variable), !isKnown(far.variable),
            near.labels.isEmpty, let name = near.variable, let slot = entity(Expression(.variable(name), at: 0))
        else { return nil }
        let types = Set(link.types.map { context.references.name(.relationshipType, $0) }).sorted()
        let degree = VectorExpression.degree(
            slot, connection: context.connection(isForward ? link.direction : link.direction.reversed, types),
            labels: far.labels.map { context.references.name(.label, $0) })
        if case .subquery(.count, _) = expression.kind { return degree }
        return .compare(.greater, degree, .literal(.integer(0)))
    }

    /// The property of a node or relationship that an expression names.
    private func property(_ key: Expression, of owner: Expression) -> VectorExpression? {
        guard let slot = entity(owner) else { return nil }
        guard case .literal(.string(let name)) = key.kind else {
            return form(key).flatMap { $0.isGiven ? .named(slot, name: $0) : nil }
        }
        return .property(slot, key: context.references.name(.propertyKey, name.text))
    }

    private func both(_ a: Expression, _ b: Expression) -> (VectorExpression, VectorExpression)? {
        form(a).flatMap { first in form(b).map { (first, $0) } }
    }

    // Only the slots that the compiled expression reads are sure to have rows.
    private func column(_ slot: Slot) -> VectorExpression? {
        guard !slot.isID, slots.contains(slot) else { return nil }
        return slot.index < 0 ? .total(slot) : .column(slot)
    }

    func entity(_ expression: Expression) -> Slot? {
        (try? entitySlot(expression)).flatMap { slots.contains($0) ? $0 : nil }
    }

    private func constant(_ expression: Expression) -> Evaluator? {
        if case .parameter(let name) = expression.kind {
            let index = context.references.parameter(name)
            return { frame, _ in frame.parameters[index] }
        }
        if case .variable(let name) = expression.kind, let index = local(name) {
            return { frame, _ in frame.locals[index] }
        }
        guard let value = Self.constants([expression])?.first else {
            return constants.last { $0.expression.offset == expression.offset && $0.expression.isSame(as: expression) }?
                .evaluate
        }
        return { _, _ in value }
    }
}

extension Expression {
    /// The pattern of a condition, or of a subquery that has nothing else.
    var barePattern: PatternPart? {
        if case .pattern(let part) = kind { return part }
        guard case .subquery(_, let body) = kind, body.branches.count == 1, body.branches[0].count == 1,
            case .match(let parts, optional: false) = body.branches[0][0].kind, parts.count == 1
        else { return nil }
        return parts[0]
    }

    /// Whether Cypher 1.8 computes it as openCypher does, as long as nothing is null and no texts are ordered.
    fileprivate var meansTheSameIn18: Bool {
        switch kind {
        case .literal, .parameter, .variable, .property, .hasLabels, .compare, .and, .or, .not, .arithmetic,
            .stringMatch, .in, .list, .function("type", _, _), .function("id", _, _):
            children.allSatisfy(\.meansTheSameIn18)
        default: false
        }
    }
}
