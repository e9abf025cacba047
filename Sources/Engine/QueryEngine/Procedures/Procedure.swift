internal import GraphModel
internal import Security
internal import Storage

/// A built-in procedure, for CALL.
struct Procedure: Sendable {
    /// What a procedure may do.
    enum Mode: String, Sendable {
        case read = "READ"
        case write = "WRITE"
        case schema = "SCHEMA"
        case dbms = "DBMS"

        /// What a client needs, unless the procedure says otherwise.
        var privilege: Privilege {
            switch self {
            case .read: .read
            case .write: .write
            case .schema: .changeSchema
            case .dbms: .anyUser
            }
        }
    }
    enum Body: Sendable {
        /// Gives all rows at once.
        case rows(@Sendable (Frame, Arguments) throws(GraphError) -> [[Value]])
        /// Hands over row after row, for results that may be large. The closure returns false when no more are wanted.
        case stream(
            @Sendable (Frame, Arguments, ([Value]) throws(GraphError) -> Bool) throws(GraphError) -> Void)
    }

    /// The name as it is shown. Queries may write it in any case.
    let name: String
    let parameters: [Parameter]
    let fields: [Field]
    let mode: Mode
    /// What a client needs to call it.
    let privilege: Privilege
    /// One sentence for documentation.
    let summary: String
    let body: Body

    init(
        _ name: String, _ parameters: [Parameter] = [], gives fields: KeyValuePairs<String, SignatureType>,
        mode: Mode = .read, needs privilege: Privilege? = nil, _ summary: String,
        _ body: @escaping @Sendable (Frame, Arguments) throws(GraphError) -> [[Value]]
    ) {
        self.init(name, parameters, Field.list(fields), mode, needs: privilege, summary, .rows(body))
    }

    init(
        _ name: String, _ parameters: [Parameter], _ fields: [Field], _ mode: Mode,
        needs privilege: Privilege? = nil, _ summary: String, _ body: Body
    ) {
        self.name = name
        self.parameters = parameters
        self.fields = fields
        self.mode = mode
        self.privilege = privilege ?? mode.privilege
        self.summary = summary
        self.body = body
    }

    var isWrite: Bool { mode == .write || mode == .schema }

    var argumentCounts: ClosedRange<Int> { parameters.count { $0.byDefault == nil }...parameters.count }

    /// `db.awaitIndex(indexName :: STRING, timeOutSeconds = 300 :: INTEGER)`, with `:: (…)` when it gives something.
    var signature: String {
        let given = fields.isEmpty ? "" : " :: (\(fields.map(\.text).joined(separator: ", ")))"
        return "\(name)(\(parameters.map(\.text).joined(separator: ", ")))\(given)"
    }

    static func find(_ name: String) -> Procedure? { byName[name.lowercased()] }

    static let all: [Procedure] = [
        graphProcedures, schemaProcedures, serverProcedures, clientProcedures, apocMetaProcedures,
        apocSchemaProcedures, apocWritingProcedures, apocExportProcedures, accountProcedures, pathProcedures,
        namedIndexProcedures, operationProcedures, changeProcedures,
    ].flatMap { $0 }.sorted { $0.name < $1.name }
    private static let byName = Dictionary(all.map { ($0.name.lowercased(), $0) }) { a, _ in a }
}
