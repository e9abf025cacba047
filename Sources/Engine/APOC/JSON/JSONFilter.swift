internal import GraphModel
internal import JSON
internal import MartletText
internal import ProcedureAPI

/// The condition within `[?(…)]` of a ``JSONPath``, such as `@.price > 5 && @.name in ['ink', 'pad']`.
indirect enum JSONFilter {
    typealias Text = Substring.UnicodeScalarView

    enum Operand {
        case constant(Value)
        /// From the element for `@`, and from the document for `$`.
        case path(JSONPath, isRelative: Bool)
    }

    /// No name is the beginning of a later one.
    enum Operator: String, CaseIterable {
        case equal = "=="
        case notEqual = "!="
        case lessOrEqual = "<="
        case greaterOrEqual = ">="
        case less = "<"
        case greater = ">"
        case `in`, nin, subsetof, anyof, noneof, size, empty
    }

    case any([JSONFilter])
    case all([JSONFilter])
    case not(JSONFilter)
    case exists(Operand)
    case relation(Operand, Operator, Operand)
    case matches(Operand, RegularExpression)

    /// Of parentheses, negations, and filters within filters.
    static let depthMaximum: Int = 32

    // MARK: Parsing

    /// Reads up to the parenthesis that ends it. nil where it is malformed.
    static func parse(_ rest: inout Text, depth: Int) -> JSONFilter? {
        var alternatives: [JSONFilter] = []
        repeat {
            var terms: [JSONFilter] = []
            repeat {
                guard let term = term(&rest, depth: depth) else { return nil }
                terms.append(term)
            } while rest.skip("&&")
            alternatives.append(.all(terms))
        } while rest.skip("||")
        return rest.skip(")") ? .any(alternatives) : nil
    }

    private static func term(_ rest: inout Text, depth: Int) -> JSONFilter? {
        guard depth < depthMaximum else { return nil }
        if rest.skip("(") { return parse(&rest, depth: depth + 1) }
        if rest.skip("!") { return term(&rest, depth: depth + 1).map(JSONFilter.not) }
        guard let left = operand(&rest, depth: depth) else { return nil }
        if rest.skip("=~") { return pattern(&rest).map { .matches(left, $0) } }
        guard let relation = Operator.allCases.first(where: { rest.skip($0.rawValue) }) else { return .exists(left) }
        return operand(&rest, depth: depth).map { .relation(left, relation, $0) }
    }

    private static func operand(_ rest: inout Text, depth: Int) -> Operand? {
        let isRelative = rest.skip("@")
        let isPath = isRelative || rest.skip("$")
        let text = token(&rest)
        if isPath { return JSONPath(steps: text, depth: depth + 1).map { .path($0, isRelative: isRelative) } }
        return (try? JSONParser.parse(Array(String(text).utf8), limits: .lenient)).map(Operand.constant)
    }

    /// Up to the first space or operator outside of quotes and brackets.
    private static func token(_ rest: inout Text) -> Text {
        let whole = rest
        var openCount = 0
        var quote: Unicode.Scalar?
        while let scalar = rest.first {
            if quote != nil {
                if scalar == "\\" { rest = rest.dropFirst() }
                if scalar == quote { quote = nil }
            } else if openCount == 0, " =!<>&|)".unicodeScalars.contains(scalar) {
                break
            } else if scalar == "'" || scalar == "\"" {
                quote = scalar
            } else if "[({".unicodeScalars.contains(scalar) {
                openCount += 1
            } else if "])}".unicodeScalars.contains(scalar) {
                openCount -= 1
            }
            rest = rest.dropFirst()
        }
        return whole[..<rest.startIndex]
    }

    /// Reads `/pattern/flags`.
    private static func pattern(_ rest: inout Text) -> RegularExpression? {
        guard rest.skip("/") else { return nil }
        var pattern = ""
        while let scalar = rest.popFirst() {
            guard scalar != "/" else {
                let flags = rest.prefix(while: \.isLetter)
                rest = rest[flags.endIndex...]
                return try? RegularExpression(flags.isEmpty ? pattern : "(?\(String(flags)))\(pattern)")
            }
            pattern.unicodeScalars.append(scalar)
            if scalar == "\\", let escaped = rest.popFirst() { pattern.unicodeScalars.append(escaped) }
        }
        return nil
    }

    // MARK: Testing

    func holds(for element: Value, in root: Value, _ context: any ProcedureContext) throws(GraphError) -> Bool {
        func value(_ operand: Operand) throws(GraphError) -> Value? {
            switch operand {
            case .constant(let value): value
            case .path(let path, let isRelative): try path.find(in: isRelative ? element : root, root: root, context)
            }
        }
        try context.step(1)
        switch self {
        case .any(let filters):
            for filter in filters where try filter.holds(for: element, in: root, context) { return true }
            return false
        case .all(let filters):
            for filter in filters where try !filter.holds(for: element, in: root, context) { return false }
            return true
        case .not(let filter): return try !filter.holds(for: element, in: root, context)
        case .exists(let operand): return try value(operand) != nil
        case .matches(let operand, let expression):
            guard case .string(let text)? = try value(operand) else { return false }
            return try expression.matchesAll(of: text.text, context)
        case .relation(let left, let relation, let right):
            guard let first = try value(left), let second = try value(right) else {
                return relation == .notEqual || relation == .nin
            }
            return try Self.relates(first, relation, second, context)
        }
    }

    private static func relates(_ left: Value, _ relation: Operator, _ right: Value, _ context: any ProcedureContext)
        throws(GraphError) -> Bool
    {
        func isListed(_ value: Value) throws(GraphError) -> Bool {
            try context.step(right.asList.count)
            return right.asList.contains { $0.order(value) == 0 }
        }
        let areOrdered = left.asDouble != nil && right.asDouble != nil || left.isString && right.isString
        switch relation {
        case .equal: return left.order(right) == 0
        case .notEqual: return left.order(right) != 0
        case .less: return areOrdered && left.order(right) < 0
        case .lessOrEqual: return areOrdered && left.order(right) <= 0
        case .greater: return areOrdered && left.order(right) > 0
        case .greaterOrEqual: return areOrdered && left.order(right) >= 0
        case .in: return try isListed(left)
        case .nin: return try !isListed(left)
        case .subsetof: return try !left.asList.map(isListed).contains(false)
        case .anyof: return try left.asList.map(isListed).contains(true)
        case .noneof: return try !left.asList.map(isListed).contains(true)
        case .size: return left.length.map { Value.count($0).order(right) == 0 } ?? false
        case .empty: return left.length.map { right == .boolean($0 == 0) } ?? false
        }
    }
}

extension Value {
    fileprivate var isString: Bool { if case .string = self { true } else { false } }

    /// Of a string or a list.
    fileprivate var length: Int? {
        switch self {
        case .string(let text): text.text.utf16.count
        case .list(let list): list.elements.count
        default: nil
        }
    }
}

extension Substring.UnicodeScalarView {
    /// Passes spaces, and then a word if it is next. Returns whether it was.
    mutating func skip(_ word: String) -> Bool {
        self = drop { $0 == " " }
        guard starts(with: word.unicodeScalars) else { return false }
        self = dropFirst(word.unicodeScalars.count)
        return true
    }
}
