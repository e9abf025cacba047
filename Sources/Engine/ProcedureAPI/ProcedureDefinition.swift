package import Security
package import GraphModel

/// What a procedure may do.
package enum ProcedureMode: String, Sendable {
    case read = "READ"
    case write = "WRITE"
    case schema = "SCHEMA"
    case dbms = "DBMS"

    /// What a client needs, unless the procedure says otherwise.
    package var privilege: Privilege {
        switch self {
        case .read: .read
        case .write: .write
        case .schema: .changeSchema
        case .dbms: .anyUser
        }
    }
}

/// A procedure for CALL. Those of the engine get its frame as their context, others a ``ProcedureContext``.
package struct ProcedureDefinition<Context>: Sendable {
    package enum Body: Sendable {
        /// Gives all rows at once.
        case rows(@Sendable (Context, Arguments) throws(GraphError) -> [[Value]])
        /// Hands over row after row, for results that may be large. The closure returns false when no more are wanted.
        /// An empty row flushes the earlier ones, to learn that before costly work.
        case stream(
            @Sendable (Context, Arguments, ([Value]) throws(GraphError) -> Bool) throws(GraphError) -> Void)
    }

    /// The name as it is shown. Queries may write it in any case.
    package let name: String
    package let parameters: [Parameter]
    package let fields: [Field]
    package let mode: ProcedureMode
    /// What a client needs to call it.
    package let privilege: Privilege
    /// One sentence for documentation.
    package let summary: String
    package let body: Body
    /// Whether it calls ``ProcedureContext/commitBatch(_:)``.
    package var commitsBatches = false

    package init(
        _ name: String, _ parameters: [Parameter] = [], gives fields: KeyValuePairs<String, SignatureType>,
        mode: ProcedureMode = .read, needs privilege: Privilege? = nil, _ summary: String,
        _ body: @escaping @Sendable (Context, Arguments) throws(GraphError) -> [[Value]]
    ) {
        self.init(name, parameters, Field.list(fields), mode, needs: privilege, summary, .rows(body))
    }

    package init(
        _ name: String, _ parameters: [Parameter], _ fields: [Field], _ mode: ProcedureMode,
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

    /// Another procedure with a new body.
    package init<OtherContext>(_ other: ProcedureDefinition<OtherContext>, body: Body) {
        self.init(other.name, other.parameters, other.fields, other.mode, needs: other.privilege, other.summary, body)
        commitsBatches = other.commitsBatches
    }

    /// The same procedure, as one that calls ``ProcedureContext/commitBatch(_:)``.
    package var committingBatches: Self {
        var procedure = self
        procedure.commitsBatches = true
        return procedure
    }

    package var isWrite: Bool { mode == .write || mode == .schema }

    package var argumentCounts: ClosedRange<Int> { parameters.count { $0.byDefault == nil }...parameters.count }

    /// `db.awaitIndex(indexName :: STRING, timeOutSeconds = 300 :: INTEGER)`, with `:: (…)` when it gives something.
    package var signature: String {
        let given = fields.isEmpty ? "" : " :: (\(fields.map(\.text).joined(separator: ", ")))"
        return "\(name)(\(parameters.map(\.text).joined(separator: ", ")))\(given)"
    }

}

package typealias UserProcedure = ProcedureDefinition<any ProcedureContext>
