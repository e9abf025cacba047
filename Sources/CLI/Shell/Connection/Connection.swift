internal import Glibc
internal import FileSystem
internal import BoltClient
internal import GraphModel
internal import Transport

/// Statements and transactions at a database. After a lost link the next statement connects again; none is sent twice.
final class Connection {
    var options: ShellOptions { didSet { link = nil } }
    /// How many transactions are open within each other.
    private(set) var depth = 0
    /// Whether an error has ended the open transaction. Its later statements must not commit one by one.
    private var hasFailed = false
    private var link: BoltLink?
    private var otherMembers: [Destination] = []
    private var bookmarks: [Value] = []
    private let checkIn: () throws -> Void
    /// Set by `:disconnect`.
    var isDisconnected = false { didSet { link = nil } }
    var onFailover: () -> Void = {}

    /// - Parameter checkIn: called while the server works, which it ends by throwing.
    init(_ options: ShellOptions, checkIn: @escaping () throws -> Void) {
        self.options = options
        self.checkIn = checkIn
    }

    // MARK: Statements

    /// Runs a statement and returns its summary. The closures must not run another.
    @discardableResult
    func run(
        _ text: String, _ parameters: [String: Value] = [:], columns: ([String]) -> Void = { _ in },
        each: (Row) throws -> Void = { _ in }
    ) throws -> Value {
        try exchange { link in
            var row = Row()
            return try link.run(
                text, parameters, settings: depth > 0 ? [:] : settings,
                entities: { tag, fields throws(GraphError) in try row.readEntity(tag, fields) }, columns: columns
            ) { values in
                row.values = values
                try each(row)
                row = Row()
            }
        }
    }

    func rows(_ text: String, _ parameters: [String: Value] = [:]) throws -> [Row] {
        var rows: [Row] = []
        try run(text, parameters, each: { rows.append($0) })
        return rows
    }

    private var settings: [String: Value] {
        var fields: [String: Value] = ["bookmarks": .list(bookmarks), "mode": .string(options.isReadOnly ? "r" : "w")]
        fields["db"] = options.database.map { .string($0) }
        fields["tx_timeout"] = options.timeoutMilliseconds.map { .integer($0) }
        return fields
    }

    @discardableResult
    private func exchange(_ body: (BoltLink) throws -> Value) throws -> Value {
        if hasFailed {
            throw ClientError("an error has ended the transaction, and nothing of it is stored: enter rollback")
        }
        let link = try connect()
        do {
            let summary = try body(link)
            if case .string(let bookmark) = summary[field: "bookmark"] { bookmarks = [.string(bookmark)] }
            return summary
        } catch {
            hasFailed = depth > 0
            reset()
            throw error
        }
    }

    private func reset() { if (try? link?.reset()) == nil { link = nil } }

    // MARK: Transactions

    func begin() throws {
        if depth == 0 {
            try exchange { link in
                link.send(.begin, Value(fields: settings))
                return try link.answer()
            }
        }
        depth += 1
    }

    /// Only the outermost commit stores anything.
    func commit() throws {
        guard depth > 0 else { throw ClientError("no transaction is open") }
        defer { (depth, hasFailed) = (depth - 1, hasFailed && depth > 1) }
        if hasFailed { throw ClientError("an error has ended the transaction, and nothing of it is stored") }
        if depth > 1 { return }
        try exchange { link in
            link.send(.commit)
            return try link.answer()
        }
    }

    /// Ends all open transactions.
    func rollBack() throws {
        guard depth > 0 else { throw ClientError("no transaction is open") }
        (depth, hasFailed) = (0, false)
        reset()
    }

    // MARK: Connecting

    @discardableResult
    func connect() throws -> BoltLink {
        if isDisconnected { throw ClientError("not connected: enter :connect") }
        // A transaction cannot move to another link.
        if let link, link.isOpen || depth > 0 { return link }
        let link: BoltLink
        do { link = try BoltLink(options.destination) } catch {
            guard let other = otherMembers.lazy.compactMap({ try? BoltLink($0) }).first(where: \.isOpen) else {
                throw error
            }
            link = other
            onFailover()
        }
        link.checkIn = checkIn
        link.requireRoom = Self.requireRoom
        try link.greet(as: options.user, password: options.password, program: "martlet-shell")
        try learnMembers(link)
        log("connected as \(options.user ?? "neo4j")")
        self.link = link
        return link
    }

    /// A row exists as a message, as values and as text.
    private static let rowByteCountMaximum: Int = MemoryLimits.current / 3

    private static func requireRoom(forRowOf byteCount: Int) throws(GraphError) {
        guard byteCount > rowByteCountMaximum else { return }
        throw GraphError(
            .queryMemory,
            "a row takes more than \(rowByteCountMaximum >> 20) MiB, a third of the memory that the shell may use: ask for smaller rows, or give it more"
        )
    }

    /// Any member will do, because slaves pass writes on.
    private func learnMembers(_ link: BoltLink) throws {
        guard case .server(_, let security, true) = options.destination else { return }
        link.send(.route, Value(fields: [:]), .list([]), Value(fields: [:]))
        // A user who must change the password may get no table.
        guard let table = try? link.answer()[field: "rt"] else { return try link.reset() }
        let addresses = Set(table[field: "servers"].elements.flatMap { $0[field: "addresses"].strings })
        otherMembers = addresses.compactMap(HostPort.init).map { .server($0, security, isRouted: true) }
    }

    func log(_ event: String) {
        guard let path = options.logPath, let file = fopen(path == "-" ? "/dev/stderr" : path, "a") else { return }
        fputs("\(timestampText(wallClockMilliseconds())) \(event)\n", file)
        fclose(file)
    }

    /// Connects again with other options, or keeps the present ones if that fails.
    func reconnect(_ change: (inout ShellOptions) throws -> Void) throws {
        guard depth == 0 else { throw ClientError("a transaction is open: commit or rollback comes first") }
        let before = options
        do {
            try change(&options)
            try run("CALL db.ping()")
        } catch {
            options = before
            throw error
        }
    }
}
