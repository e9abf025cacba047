/// Gives each variable of a statement a symbol that no other one has. The first variable of a name keeps that name.
struct SymbolTable {
    /// `String` takes some different names for equal, and so would the sets of the rules.
    private var used: Set<String> = []
    private var names: [String: String] = [:]

    /// The symbols that patterns declare, and those that hold a property of one.
    var patternElements: Set<String> = []
    var propertyValues: Set<String> = []

    /// A noncharacter. It stands between a name and its number.
    private static let separator: Unicode.Scalar = "\u{FFFF}"

    mutating func makeSymbol(for name: String) -> String {
        var (symbol, number) = (name, names.count)
        while !used.insert(symbol).inserted { (symbol, number) = (Self.numbered(name, number), number + 1) }
        if number > names.count { names[symbol] = name }
        return symbol
    }

    /// The name in the statement.
    func name(of symbol: String) -> String { names[symbol] ?? symbol }

    static func numbered(_ text: String, _ number: Int) -> String { "\(text)\(separator)\(number)" }

    /// A message or the text of a plan, with names in place of symbols.
    static func readable(_ text: String) -> String {
        let pieces = text.unicodeScalars.split(separator: separator, omittingEmptySubsequences: false)
        return pieces.dropFirst().reduce(into: String(pieces[0])) { $0 += String($1.drop { "0"..."9" ~= $0 }) }
    }
}
