internal import GraphModel
internal import ProcedureAPI

/// The usual part of XPath: `/shelf/book`, `//book[@id='b2']/title`, `/shelf/*[1]`, `//book[title="One"]/@id`.
///
/// Prefixes of elements are not compared.
struct XPath {
    private typealias Text = Substring.UnicodeScalarView

    private enum Predicate {
        /// From 1; nil for the last.
        case position(Int?)
        /// A value of nil asks only whether it is there.
        case attribute(String, value: String?)
        case child(String, value: String?)
        case text(String)
    }

    private struct Step {
        /// Whether it follows `//`, and so applies at any depth.
        let isDeep: Bool
        let isAttribute: Bool
        /// `*` for any.
        let name: String
        var predicates: [Predicate] = []
    }

    private var steps: [Step] = []

    /// From the second argument. Null and `/` stand for the root element.
    init(_ arguments: Arguments) throws(GraphError) {
        let text = try arguments.stringOrEmpty(1).javaTrimmed
        var rest = (text.isEmpty || text == "/" ? "/*" : text.hasPrefix("/") ? text : "/" + text).unicodeScalars[...]
        while !rest.isEmpty {
            guard steps.last?.isAttribute != true, let step = Self.step(&rest) else {
                throw arguments.invalid(
                    "a path has only names, *, //, a last @attribute and simple predicates, unlike \(text.prefix(100)): filter with WHERE"
                )
            }
            steps.append(step)
        }
    }

    // MARK: Parsing

    private static func step(_ rest: inout Text) -> Step? {
        let isDeep = rest.skip("//")
        guard isDeep || rest.skip("/") else { return nil }
        let isAttribute = rest.skip("@")
        guard let name = name(&rest, keepingPrefix: isAttribute) else { return nil }
        var step = Step(isDeep: isDeep, isAttribute: isAttribute, name: name)
        while !isAttribute, rest.skip("[") {
            guard let predicate = predicate(&rest), rest.skip("]") else { return nil }
            step.predicates.append(predicate)
        }
        return step
    }

    private static func name(_ rest: inout Text, keepingPrefix: Bool) -> String? {
        if rest.skip("*") { return "*" }
        guard let first = rest.first, first.isLetter || first == "_" else { return nil }
        let word = rest.prefix { !"/[]=!<>@(|' \"".unicodeScalars.contains($0) }
        rest = rest[word.endIndex...]
        let parts = String(word).parts(separatedBy: ":", omittingEmpty: false)
        // Two colons would name an axis.
        guard parts.count <= 2 else { return nil }
        return keepingPrefix ? String(word) : parts.last
    }

    private static func predicate(_ rest: inout Text) -> Predicate? {
        if rest.skip("last()") { return .position(nil) }
        let digits = rest.prefix(while: \.isDigit)
        if let position = Int(String(digits)) {
            rest = rest[digits.endIndex...]
            return .position(position)
        }
        if rest.skip("text()") || rest.skip(".") { return rest.skip("=") ? quoted(&rest).map(Predicate.text) : nil }
        let isAttribute = rest.skip("@")
        guard let name = name(&rest, keepingPrefix: isAttribute) else { return nil }
        var value: String?
        if rest.skip("=") {
            guard let text = quoted(&rest) else { return nil }
            value = text
        }
        return isAttribute ? .attribute(name, value: value) : .child(name, value: value)
    }

    private static func quoted(_ rest: inout Text) -> String? {
        rest = rest.drop { $0 == " " }
        guard let quote = rest.popFirst(), quote == "'" || quote == "\"", let end = rest.firstIndex(of: quote) else {
            return nil
        }
        defer { rest = rest[end...].dropFirst() }
        return String(rest[..<end])
    }

    // MARK: Selecting

    /// Hands over what it finds in the order of the document, until `take` returns false.
    func select(
        in document: XMLElement, isSimple: Bool, _ context: any ProcedureContext,
        take: (Value) throws(GraphError) -> Bool
    )
        throws(GraphError)
    {
        var found = [document]
        for step in steps {
            if step.isDeep { found = Self.withDescendants(found) }
            try context.step(found.count)
            guard !step.isAttribute else {
                for (name, value) in found.flatMap(\.attributes) where step.name == "*" || name == step.name {
                    guard try take(.map(["_type": .string(name), "_text": .string(value)])) else { return }
                }
                return
            }
            found = try found.map { parent throws(GraphError) in try Self.children(of: parent, by: step, context) }
                .flatMap(\.self)
            found.sort { $0.place < $1.place }
        }
        for element in found {
            try context.check()
            guard try take(element.value(isSimple: isSimple)) else { return }
        }
    }

    /// Each once, in the order of the document, in which they must be given.
    private static func withDescendants(_ elements: [XMLElement]) -> [XMLElement] {
        var all: [XMLElement] = []
        func add(_ element: XMLElement) {
            all.append(element)
            element.children.forEach(add)
        }
        for element in elements where element.place > all.last?.place ?? -1 { add(element) }
        return all
    }

    private static func children(of parent: XMLElement, by step: Step, _ context: any ProcedureContext)
        throws(GraphError)
        -> [XMLElement]
    {
        var found = parent.children.filter { step.name == "*" || $0.name == step.name }
        for predicate in step.predicates {
            try context.step(found.count)
            found =
                switch predicate {
                case .position(nil): found.suffix(1)
                case .position(let position?): found.indices.contains(position - 1) ? [found[position - 1]] : []
                case .text(let text): found.filter { $0.text == text }
                case .attribute(let name, let value):
                    found.filter { $0.attributes.contains { $0.name == name && $0.value == value ?? $0.value } }
                case .child(let name, let value):
                    found.filter { $0.children.contains { $0.name == name && (value == nil || $0.text == value) } }
                }
        }
        return found
    }
}
