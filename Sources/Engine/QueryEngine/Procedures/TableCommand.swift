internal import ProcedureAPI
internal import GraphModel
internal import Security

/// A command that gives a table, such as SHOW INDEXES.
///
/// An entry of ``all`` is all that a command needs: the parser knows none by name, and YIELD, WHERE and RETURN work for
/// each of them.
struct TableCommand: Sendable {
    /// Values by the names of fields. Those that are missing are null.
    typealias Row = [String: Value]
    typealias Selection = @Sendable (Row) -> Bool

    /// What may stand between the noun and YIELD.
    enum Ending: Sendable {
        case nothing
        /// Names, as strings, parameters or a word.
        case names
        /// `EXECUTABLE [BY …]`, with the test of whether a user may execute what a row names.
        case executable(@Sendable (Row, Access, Frame) -> Bool)

        var takesNames: Bool { if case .names = self { true } else { false } }
    }

    let verb: String
    /// In the plural, such as INDEXES.
    let noun: String
    let singular: String
    let ending: Ending
    let fields: [Field]
    /// What a client needs to see it.
    let privilege: Privilege
    /// Which rows the words before the noun leave, such as VECTOR; nil for words that mean nothing here.
    let selection: @Sendable (_ words: String) -> Selection?
    /// Whether a row would mislead a statement that names only these fields after YIELD.
    let isHidden: @Sendable (Row, _ yielded: Set<String>) -> Bool
    /// The rows; with names only those that are named.
    let rows: @Sendable (Frame, _ names: [String]?) throws(GraphError) -> [Row]

    /// - Parameters:
    ///   - fields: in order. A name that ends with `*` is only for YIELD.
    ///   - earlier: names of fields that an earlier release had, and YIELD still finds.
    init(
        verb: String = "SHOW", _ noun: String, singular: String, ending: Ending = .nothing,
        gives fields: KeyValuePairs<String, SignatureType>, earlier: KeyValuePairs<String, SignatureType> = [:],
        needs privilege: Privilege,
        selection: @escaping @Sendable (_ words: String) -> Selection? = { _ in nil },
        isHidden: @escaping @Sendable (Row, _ yielded: Set<String>) -> Bool = { _, _ in false },
        rows: @escaping @Sendable (Frame, _ names: [String]?) throws(GraphError) -> [Row]
    ) {
        self.verb = verb
        self.noun = noun
        self.singular = singular
        self.ending = ending
        self.fields =
            Field.list(fields) + earlier.map { Field(name: $0.key, type: $0.value, visibility: .named) }
        self.privilege = privilege
        self.selection = selection
        self.isHidden = isHidden
        self.rows = rows
    }

    static let all: [TableCommand] = [
        showIndexes, showConstraints, showProcedures, showFunctions, showTransactions, terminateTransactions,
        showSettings, showDatabases, showAliases, showServers,
    ]

    // MARK: Statements

    /// What the words of a statement ask for.
    struct Request: Sendable {
        var command: TableCommand
        /// nil for all rows.
        let selection: Selection?
        /// A name that is a word, as in SHOW DATABASE neo4j.
        let name: String?
        var executor: Executor?
    }

    /// The user whom EXECUTABLE means.
    enum Executor: Sendable {
        case current
        case named(String)
    }

    /// - Parameter words: as typed, the verb first.
    /// - Returns: nil when there is no such command.
    static func find(_ words: [String]) -> Request? {
        let capitals = words.map { $0.uppercased() }
        for (index, word) in capitals.enumerated().dropFirst() {
            let found = all.first { $0.verb == capitals[0] && ($0.noun == word || $0.singular == word) }
            guard let found else { continue }
            let kind = capitals[1..<index].joined(separator: " ")
            let selection = kind.isEmpty || kind == "ALL" ? nil : found.selection(kind)
            if selection == nil, !kind.isEmpty, kind != "ALL" { return nil }
            let rest = capitals[(index + 1)...]
            switch found.ending {
            case .nothing where rest.isEmpty, .executable where rest.isEmpty:
                return Request(command: found, selection: selection, name: nil)
            case .executable:
                let executor = executor(in: Array(words[(index + 1)...]))
                return executor.map { Request(command: found, selection: selection, name: nil, executor: $0) }
            case .names where rest.count < 2:
                return Request(command: found, selection: selection, name: rest.isEmpty ? nil : words[index + 1])
            default: return nil
            }
        }
        return nil
    }

    /// nil for other words than `EXECUTABLE [BY …]`.
    private static func executor(in words: [String]) -> Executor? {
        let capitals = words.map { $0.uppercased() }
        if capitals == ["EXECUTABLE"] || capitals == ["EXECUTABLE", "BY", "CURRENT", "USER"] { return .current }
        return capitals.dropLast() == ["EXECUTABLE", "BY"] ? .named(words[2]) : nil
    }

    /// What that user may do in the statement's database.
    private static func access(of executor: Executor, _ frame: Frame) throws(GraphError) -> Access {
        let own = frame.control.access
        // Without logins everybody may do everything.
        guard case .named(let name) = executor, name != own.user, own != .unrestricted else { return own }
        try own.require(.manageUsers, or: [.action(.showUser)], at: .otherUser)
        let accounts = try AccountTables.accounts(frame)
        guard var account = accounts[name] else { return .nobody }
        account.mustChangePassword = false
        let access = Access(of: account, accounts.roles)
        return (frame.control.surroundings as? any OperatedSurroundings)?.access(of: access) ?? access
    }

    /// The request as something to call. Its argument has the names that are not words; null for none.
    static func procedure(for request: Request, yielding yielded: Set<String>) -> Procedure {
        let command = request.command
        return Procedure(
            "\(command.verb) \(command.noun)", [Parameter("names", .any, byDefault: .null)], command.fields, .dbms,
            needs: command.privilege, "",
            .rows { frame, arguments throws(GraphError) in
                var names = request.name.map { [$0] }
                if !arguments[0].isNull { names = try Self.names(arguments[0], command) }
                var rows = try command.rows(frame, names).filter { !command.isHidden($0, yielded) }
                if let executor = request.executor, case .executable(let mayExecute) = command.ending {
                    let access = try access(of: executor, frame)
                    rows.removeAll { !mayExecute($0, access, frame) }
                }
                return rows.filter { request.selection?($0) ?? true }.map { row in
                    command.fields.map { row[$0.name] ?? .null }
                }
            })
    }

    /// The names in a string or a list of strings.
    static func names(_ value: Value, _ command: TableCommand) throws(GraphError) -> [String] {
        switch value {
        case .string(let name): return [name.text]
        case .list(let list):
            var result: [String] = []
            for element in list.elements { result += try names(element, command) }
            return result
        default:
            throw GraphError(
                .typeError,
                "\(command.verb) \(command.noun) takes names as strings, not a value of type \(value.kindName)")
        }
    }
}
