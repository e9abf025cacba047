/// Gives each variable of a statement a symbol that no other one has. The first variable of a name keeps that name.
struct SymbolTable {
    /// `String` takes some different names for equal, and so would the sets of the rules.
    private var used: Set<String> = []
    private var names: [String: String] = [:]

    /// The symbols that patterns declare, and those that hold a property of one.
    var patternElements: Set<String> = []
    var propertyValues: Set<String> = []

    private var types: [String: VariableTypes] = [:]
    private var generatedCount = 0

    /// A noncharacter. It stands between a name and its number.
    private static let separator: Unicode.Scalar = "\u{FFFF}"

    mutating func makeSymbol(for name: String, _ types: VariableTypes = .any) -> String {
        var symbol = name
        var number = names.count
        while Self.isGenerated(symbol) || !used.insert(symbol).inserted {
            symbol = Self.numbered(name, number)
            number += 1
        }
        if number > names.count { names[symbol] = name }
        if types != .any { self.types[symbol] = types }
        return symbol
    }

    /// What the binder knows of the values of a variable.
    subscript(typesOf symbol: String) -> VariableTypes {
        get { types[symbol] ?? .any }
        set { types[symbol] = newValue }
    }

    /// A new symbol for a variable that the statement does not have. `*` leaves it out.
    mutating func generateSymbol(_ purpose: String) -> String {
        generatedCount += 1
        return Self.generated(purpose, generatedCount)
    }

    /// Only generated symbols end with the separator.
    static func generated(_ purpose: String, _ number: Int) -> String { "\(purpose)\(number)\(separator)" }

    static func isGenerated(_ symbol: String) -> Bool { symbol.unicodeScalars.last == separator }

    /// The name in the statement.
    func name(of symbol: String) -> String { names[symbol] ?? symbol }

    static func numbered(_ text: String, _ number: Int) -> String { "\(text)\(separator)\(number)" }

    /// A message or the text of a plan, with names in place of symbols.
    static func readable(_ text: String) -> String {
        let pieces = text.unicodeScalars.split(separator: separator, omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(into: String(pieces[0])) { $0 += String($1.drop { "0"..."9" ~= $0 }) }
    }
}
