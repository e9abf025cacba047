internal import BoltClient

/// Regular expressions for the keys and values of properties, or for types with a direction: `na.*:Ada,KNOWS:out`.
struct Filter {
    enum Heading: CaseIterable { case outgoing, incoming, both }

    private var terms: [(key: Regex<AnyRegexOutput>, value: Regex<AnyRegexOutput>?, text: String?)] = []
    private let isLoose: Bool

    /// Without a text it lets everything through.
    init(_ text: String?, ignoresCase: Bool = false, isLoose: Bool = false) throws {
        self.isLoose = isLoose
        func expression(_ text: String) throws -> Regex<AnyRegexOutput> {
            do { return try Regex(text).ignoresCase(ignoresCase).dotMatchesNewlines() } catch {
                throw ClientError("\(text) is no regular expression: \(error)")
            }
        }
        for (key, text) in text?.pairs ?? [] {
            terms.append(try (expression(key), (text?.unquoted).map(expression), text?.unquoted))
        }
    }

    private func fits(_ text: String, _ expression: Regex<AnyRegexOutput>?) -> Bool {
        expression.map { isLoose ? text.contains($0) : text.wholeMatch(of: $0) != nil } ?? true
    }

    func admits(key: String, value: String) -> Bool {
        terms.isEmpty || terms.contains { fits(key, $0.key) && fits(value, $0.value) }
    }

    func admits(type: String, _ heading: Heading) throws -> Bool {
        try terms.isEmpty
            || terms.contains { try fits(type, $0.key) && [heading, .both].contains($0.text?.choice() ?? .both) }
    }

    /// Whether each term fits a property.
    func admits(_ entity: Entity) -> Bool {
        terms.allSatisfy { term in
            entity.properties.contains { fits($0.key, term.key) && fits($0.value.bare, term.value) }
        }
    }

    /// The value of the property whose key fits the earliest term.
    func firstValue(of entity: Entity) -> String? {
        terms.lazy.compactMap { term in entity.properties.first { fits($0.key, term.key) } }.first?.value.bare
    }
}
