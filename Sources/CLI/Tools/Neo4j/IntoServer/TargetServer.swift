internal import BoltClient
internal import FileSystem
internal import GraphModel

/// One database of the Martlet server or cluster that an import goes into. It connects again after a failure, to another
/// member if it knows one.
final class TargetServer {
    /// Why a request has failed.
    enum Failure: Error {
        /// It may succeed later. It may also have taken effect.
        case passing(String)
        /// The server lacks memory or disk. Each further try takes what is left of it from the readers.
        case noRoom(String)
        case lasting(GraphError)
    }

    let login: BoltLogin
    /// nil for the user's home database.
    let database: String?
    /// How long ``persist(_:)`` goes on trying; nil for ever.
    var patience: Milliseconds?

    private let progress: ProgressDisplay
    private var link: BoltLink?
    /// Those that the routing table has named.
    private var others: [Destination] = []

    private static let pauseNanoseconds: UInt64 = 100_000_000
    private static let pauseNanosecondsMaximum: UInt64 = 30_000_000_000
    private static let noteIntervalNanoseconds: UInt64 = 10_000_000_000
    private static let passingCodes: Set<String> = [
        "Neo.ClientError.Cluster.NotALeader", ErrorCode.readOnly.name, ErrorCode.outcomeUnknown.name,
        ErrorCode.authorizationExpired.name,
    ]

    init(_ login: BoltLogin, database: String?, patience: Milliseconds?, _ progress: ProgressDisplay) {
        self.login = login
        self.database = database
        self.patience = patience
        self.progress = progress
    }

    /// Another database of the same server.
    func sibling(_ name: String?) -> TargetServer {
        let other = TargetServer(login, database: name, patience: patience, progress)
        other.others = others
        return other
    }

    /// For people.
    var name: String { login.address + (database.map { ", database \($0)" } ?? "") }

    /// Runs `body` until it has no passing failure, or the patience is over.
    func persist<R>(_ body: () throws(Failure) -> R) throws(GraphError) -> R {
        let start = monotonicNanoseconds()
        var lastNote: UInt64?
        var pause = Self.pauseNanoseconds
        while true {
            let reason: String
            do throws(Failure) { return try body() } catch {
                switch error {
                case .lasting(let error): throw error
                case .passing(let passing):
                    reason = passing
                    pause = Self.pauseNanoseconds
                case .noRoom(let lack):
                    reason = lack
                    pause = min(2 * pause, Self.pauseNanosecondsMaximum)
                }
            }
            let now = monotonicNanoseconds()
            if let patience, (now - start) / 1_000_000 >= patience.rawValue {
                throw GraphError(.network, "--to \(name): \(reason). Repeat the command, or raise --retry-for")
            }
            if now - (lastNote ?? 0) >= Self.noteIntervalNanoseconds || lastNote == nil {
                progress.note("\(name): \(reason); trying again")
                lastNote = now
            }
            pauseThread(nanoseconds: pause)
        }
    }

    /// The rows of a statement, as maps. It must not matter if it runs twice.
    @discardableResult
    func ask(_ statement: String, _ parameters: [String: Value] = [:]) throws(GraphError) -> [Value] {
        try persist { () throws(Failure) in try askOnce(statement, parameters) }
    }

    func askOnce(_ statement: String, _ parameters: [String: Value] = [:]) throws(Failure) -> [Value] {
        try withLink { try $0.rows(statement, parameters, settings: settings) }
    }

    /// Runs a statement for each set of parameters in one transaction. Commits if `accepts` takes all rows.
    func askOnce(_ statement: String, inOneTransaction runs: [[String: Value]], accepts: ([Value]) -> Bool)
        throws(Failure) -> Bool
    {
        try withLink { link in
            link.send(.begin, Value(fields: settings))
            try link.answer()
            for parameters in runs where !accepts(try link.rows(statement, parameters, settings: [:])) {
                try link.reset()
                return false
            }
            link.send(.commit)
            try link.answer()
            return true
        }
    }

    private var settings: [String: Value] { database.map { ["db": .string($0)] } ?? [:] }

    private func withLink<R>(_ body: (BoltLink) throws -> R) throws(Failure) -> R {
        do {
            let open = if let link { link } else { try connect() }
            link = open
            return try body(open)
        } catch {
            link = nil
            throw failure(ClientError(error))
        }
    }

    private func connect() throws -> BoltLink {
        var firstError: (any Error)?
        for destination in login.destinations + others {
            do {
                let link = try login.connect(to: destination, database: database)
                let named = try link.alternatives(to: destination, database: database)
                if !named.isEmpty { others = named }
                return link
            } catch {
                // Further tries with a wrong password would lock the user out.
                if ClientError(error).code == ErrorCode.unauthorized.name { throw error }
                firstError = firstError ?? error
            }
        }
        throw firstError ?? ClientError("no address is given")
    }

    private func failure(_ error: ClientError) -> Failure {
        if error.code == ErrorCode.memoryBudget.name || error.code == ErrorCode.diskFull.name {
            return .noRoom(error.description)
        }
        guard let code = error.code, !code.hasPrefix("Neo.TransientError."), !Self.passingCodes.contains(code) else {
            return .passing(error.description)
        }
        let advice =
            switch code {
            case ErrorCode.unauthorized.name: " (set MARTLET_USERNAME and MARTLET_PASSWORD)"
            case ErrorCode.procedureNotFound.name: " (this takes a Martlet server of 0.5.0 or later)"
            case ErrorCode.constraintViolation.name: " (if Neo4j has allowed this, DROP CONSTRAINT there, and repeat)"
            default: ""
            }
        return .lasting(GraphError(.general, "--to \(name): \(error.description)\(advice)"))
    }
}
