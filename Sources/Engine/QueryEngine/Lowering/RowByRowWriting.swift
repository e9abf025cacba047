internal import Cypher
internal import GraphModel

/// Gives a lowered query Neo4j's order of writing. By Cypher's definition each clause ends for all rows before the next begins.
/// Neo4j takes one row through several clauses, unless one of them reads what another writes.
///
/// 1. The clauses are cut into pipelines. A new one begins at a clause that needs all rows, or that conflicts with one in the pipeline.
/// 2. In each pipeline, the clauses from the first to the last that write a key or label which another writes too are a run.
/// 3. A run becomes `CALL (*) { … RETURN its new variables }`, which takes one row at a time.
///
/// No clause of a pipeline reads what another writes, so the order shows only in which write comes last. Outside of the runs
/// both orders therefore store the same, and those clauses keep their batches.
struct RowByRowWriting {
    private let context: PlanContext
    /// The symbols of the clauses so far. Any other in a pattern is a new variable.
    private var knownSymbols: Set<String> = []

    /// A run may multiply its row, and have runs of its own. Deeper ones go clause by clause.
    private static let nestingMaximum: Int = 8

    static func apply(to body: QueryBody, _ context: PlanContext) -> QueryBody {
        var writing = RowByRowWriting(context: context)
        return writing.rewrite(body)
    }

    /// Steps 1 and 2. Clauses before which there is a single row are in no run.
    static func runs(in clauses: [Clause]) -> [Range<Int>] {
        var runs: [Range<Int>] = []
        var pipeline = GraphAccess()
        var writers: [(index: Int, writes: GraphAccess.Use)] = []
        var run: Range<Int>?
        var hasManyRows = false
        for (index, clause) in clauses.enumerated() {
            let access = GraphAccess(clause)
            let isBarrier = clause.needsAllRows || !clause.staysInQuery
            if isBarrier || pipeline.conflicts(with: access) {
                if let ended = run.take() { runs.append(ended) }
                (pipeline, writers) = (GraphAccess(), [])
            }
            let meetsEarlier = pipeline.writes.changesTheSame(as: access.writes)
            if meetsEarlier, let first = writers.first(where: { $0.writes.changesTheSame(as: access.writes) }) {
                run = min(first.index, run?.lowerBound ?? .max)..<index + 1
            }
            if hasManyRows, clause.isUpdating, !isBarrier { writers.append((index, access.writes)) }
            if !isBarrier { pipeline.add(access) }
            hasManyRows = hasManyRows || clause.mayMultiplyRows
        }
        return runs + [run].compactMap { $0 }
    }

    private mutating func rewrite(_ body: QueryBody) -> QueryBody {
        body.with(body.branches.map { rewrite($0, nesting: 0) }, text: body.text)
    }

    private mutating func rewrite(_ clauses: [Clause], nesting: Int) -> [Clause] {
        var runs = (nesting < Self.nestingMaximum ? Self.runs(in: clauses) : [])[...]
        var rewritten: [Clause] = []
        var index = 0
        while index < clauses.count {
            if let run = runs.first, run.lowerBound == index {
                rewritten += subquery(for: Array(clauses[run]), nesting: nesting)
                index = runs.removeFirst().upperBound
            } else {
                rewritten.append(rewrite(subqueryOf: clauses[index]))
                knownSymbols.formUnion(clauses[index].declaredSymbols)
                index += 1
            }
        }
        return rewritten
    }

    private mutating func rewrite(subqueryOf clause: Clause) -> Clause {
        let kind: Clause.Kind
        switch clause.kind {
        case .subquery(let body, let imports): kind = .subquery(rewrite(body), imports: imports)
        case .inTransactions(let body, let imports, let batches):
            kind = .inTransactions(rewrite(body), imports: imports, batches)
        case .call(let call):
            knownSymbols.formUnion(context.fieldSymbols[call.offset] ?? [])
            return clause
        default: return clause
        }
        return Clause(kind: kind, offset: clause.offset, isOptional: clause.isOptional, form: clause.form)
    }

    /// Step 3.
    private mutating func subquery(for run: [Clause], nesting: Int) -> [Clause] {
        let offset = run[0].offset
        func passing(_ symbols: Set<String>) -> [(name: String, value: Expression)] {
            symbols.sorted().map { ($0, Expression(.variable($0), at: offset)) }
        }
        var visible: Set<String> = []
        var dropsVariables = false
        for clause in run {
            if case .with(let projection) = clause.kind, !projection.includesAll {
                (visible, dropsVariables) = (Set(projection.items.map(\.name)), true)
            } else {
                visible.formUnion(clause.declaredSymbols.filter { !knownSymbols.contains($0) })
            }
        }
        // A subquery without a column would pass on each row exactly once.
        let marker = (context.symbols.generateSymbol("written"), Expression(.literal(.boolean(true)), at: offset))
        let result = Projection(passing(visible.subtracting(knownSymbols)) + [marker])
        let clauses = rewrite(run, nesting: nesting + 1) + [Clause(kind: .return(result), offset: offset)]
        let body = QueryBody(branches: [clauses], unionIsDistinct: true, offset: offset, text: marker.0)
        let call = Clause(kind: .subquery(body, imports: ["*"]), offset: offset)
        return dropsVariables ? [call, Clause(kind: .with(Projection(passing(visible))), offset: offset)] : [call]
    }
}

extension Clause {
    /// False for RETURN, and for what passes a result on as it does.
    fileprivate var staysInQuery: Bool {
        if case .return = kind { return false }
        switch form {
        case .next, .union, .conditional: return false
        case .plain, .filter, .let, .ordering: return true
        }
    }

    fileprivate var mayMultiplyRows: Bool {
        switch kind {
        case .start, .match, .unwind, .call, .subquery, .inTransactions: true
        case .filter, .with, .return, .create, .createUnique, .merge, .set, .remove, .delete, .forEach: false
        }
    }

    /// The symbols that it brings into scope. Those of a pattern may have been there before.
    fileprivate var declaredSymbols: [String] {
        switch kind {
        case .start(let items): items.map(\.variable)
        case .match(let parts, _), .create(let parts), .createUnique(let parts): parts.flatMap(\.names)
        case .merge(let part, _, _): Array(part.names)
        case .with(let projection), .return(let projection): projection.items.map(\.name)
        case .unwind(_, let variable): [variable]
        case .call(let call): call.yields?.map(\.variable) ?? []
        case .subquery(let body, _): body.resultSymbols
        case .inTransactions(let body, _, let batches): body.resultSymbols + [batches.status].compactMap { $0 }
        case .filter, .set, .remove, .delete, .forEach: []
        }
    }
}

extension QueryBody {
    fileprivate var resultSymbols: [String] {
        if case .return(let projection)? = branches[0].last?.kind { projection.items.map(\.name) } else { [] }
    }
}
