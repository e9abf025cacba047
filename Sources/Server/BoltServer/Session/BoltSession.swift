package import GraphModel
internal import NIOCore

/// One client's conversation, as the protocol has it: events in, actions out. Knows no socket, no clock and no database.
///
/// Requests are carried out one after the other, each after the answer to the one before. A client may send ahead. Once
/// one has failed, the rest of what was sent ahead is ignored, until the client says RESET; and RESET ends what is under
/// way at once.
package struct BoltSession: Sendable {
    package enum State: Sendable, Equatable {
        /// The client has yet to say who it is.
        case greeting
        case loggingOn
        case ready
        /// A query outside of any transaction of the client's has rows left.
        case streaming
        /// In a transaction of the client's; with the queries whose results have rows left, in the order in which they ran.
        case transaction(open: [Int])
        /// Nothing but RESET helps.
        case failed
        case closed
    }

    package enum Event: Sendable {
        /// - Parameter byteCount: what the request takes in memory, roughly.
        case received(BoltRequest, byteCount: Int = 0)
        /// A well-formed request with a bad parameter, bookmark or setting. It fails in its turn, and RESET recovers.
        indirect case receivedInvalid(GraphError)
        /// What came is no request. The connection ends once the requests before it are answered.
        indirect case receivedMalformed(GraphError)
        /// The action that was asked for last, and that answers a request, has ended.
        case ended(Ending)
    }

    package enum Ending: Sendable {
        case done
        /// The result has more rows.
        case paused
        indirect case failed(GraphError)
    }

    /// Each but ``interrupt`` and ``close`` answers one request, the first six at once. Of the others the end has to be
    /// told; a failure is answered by a further action.
    package enum Action: Sendable {
        /// A success that says nothing more.
        case succeed
        case ignore
        indirect case fail(GraphError)
        /// Ends what is under way as soon as possible. Its end is told as ever.
        case interrupt
        /// After everything that was answered has been sent.
        case close
        indirect case greet(Greeting)
        indirect case logOn(Credentials)
        indirect case route(RouteRequest)
        indirect case begin(TransactionRequest)
        /// - Parameter queryID: nil outside of transactions.
        indirect case run(Query, queryID: Int?)
        case pull(queryID: Int?, count: Int?)
        case discard(queryID: Int?, count: Int?)
        case commit
        case rollBack
        /// Ends what is open, whatever it is.
        case reset
    }

    package private(set) var state = State.greeting
    private let version: BoltVersion
    private var waiting = CircularBuffer<Waiting>(initialCapacity: 4)
    /// Follows all that wait.
    private var protocolError: GraphError?
    private var waitingByteCount = 0
    /// How many of those that wait say RESET.
    private var resetCount = 0
    /// The request that an action is to answer.
    private var current: Current?
    private var nextQueryID = 0
    /// A driver waits a minute for the greeting of a frozen process, but only seconds on a connection that it has. So a driver
    /// that will need a connection to another member for its next routing table is made to open that at once.
    private var expiresNextTable: Bool = false

    private enum Waiting {
        case request(BoltRequest, byteCount: Int)
        indirect case invalid(GraphError)
    }

    private enum Current {
        case greeting, loggingOn, routing, beginning, ending, resetting
        case running(queryID: Int?)
        case taking(queryID: Int?)
    }

    private static let waitingCountMaximum = 256
    private static let waitingByteCountMaximum = 1 << 20

    package init(_ version: BoltVersion) { self.version = version }

    /// For a client that has logged on at another member.
    init(loggedOnWith version: BoltVersion) {
        self.version = version
        state = .ready
    }

    /// Whether nothing more should be read for now.
    package var isFull: Bool {
        waiting.count >= Self.waitingCountMaximum || waitingByteCount >= Self.waitingByteCountMaximum
            || protocolError != nil && state != .closed
    }

    /// Whether the client has sent PULL or DISCARD behind the request that is under way.
    package var hasPipelinedDemand: Bool {
        switch waiting.first {
        case .request(.pull, _)?, .request(.discard, _)?: true
        default: false
        }
    }

    /// Whether the client waits for an answer.
    package var isBusy: Bool { current != nil }

    /// Whether the client has nothing open here and waits for nothing.
    package var isIdle: Bool {
        switch state {
        case .greeting, .loggingOn, .ready, .closed: current == nil && waiting.isEmpty
        case .streaming, .transaction, .failed: false
        }
    }

    package mutating func handle(_ event: Event, into actions: inout [Action]) {
        if state == .closed { return }
        switch event {
        case .received(let request, let byteCount):
            if case .reset = request {
                resetCount += 1
                if isBusy { actions.append(.interrupt) }
            }
            waiting.append(.request(request, byteCount: byteCount))
            waitingByteCount += byteCount
        case .receivedInvalid(let error): waiting.append(.invalid(error))
        case .receivedMalformed(let error): protocolError = error
        case .ended(let ending): end(ending, &actions)
        }
        while current == nil, state != .closed, !waiting.isEmpty {
            switch waiting.removeFirst() {
            case .request(let request, let byteCount):
                waitingByteCount -= byteCount
                begin(request, &actions)
            case .invalid(let error): refuse(error, &actions)
            }
        }
        if current == nil, state != .closed, let protocolError { fail(closingWith: protocolError, &actions) }
    }

    // MARK: Requests

    private var isLoggedOn: Bool { state != .greeting && state != .loggingOn }

    private mutating func refuse(_ error: GraphError, _ actions: inout [Action]) {
        guard isLoggedOn else { return fail(closingWith: error, &actions) }
        if resetCount > 0 || state == .failed { return actions.append(.ignore) }
        state = .failed
        actions.append(.fail(error))
    }

    private mutating func begin(_ request: BoltRequest, _ actions: inout [Action]) {
        if case .goodbye = request {
            state = .closed
            return actions.append(.close)
        }
        if case .reset = request, isLoggedOn {
            resetCount -= 1
            return start(.resetting, .reset, &actions)
        }
        if isLoggedOn, resetCount > 0 || state == .failed { return actions.append(.ignore) }
        switch (state, request) {
        case (.greeting, .hello(let greeting)):
            expiresNextTable = greeting.renewsRoutesElsewhere
            start(.greeting, .greet(greeting), &actions)
        case (.loggingOn, .logon(let credentials)): start(.loggingOn, .logOn(credentials), &actions)
        case (.ready, .logoff):
            state = .loggingOn
            actions.append(.succeed)
        case (.ready, .telemetry): actions.append(.succeed)
        case (.ready, .route(var route)):
            // For a session that names no database, a driver always asks the member that it began with.
            if route.database != nil {
                route.expiresAtOnce = expiresNextTable
                expiresNextTable = false
            }
            start(.routing, .route(route), &actions)
        case (.ready, .begin(let transaction)): start(.beginning, .begin(transaction), &actions)
        case (.ready, .run(let query)): start(.running(queryID: nil), .run(query, queryID: nil), &actions)
        case (.streaming, .pull(let demand)):
            start(.taking(queryID: nil), .pull(queryID: nil, count: demand.count), &actions)
        case (.streaming, .discard(let demand)):
            start(.taking(queryID: nil), .discard(queryID: nil, count: demand.count), &actions)
        case (.transaction, .run(let query)):
            let id = nextQueryID
            nextQueryID += 1
            start(.running(queryID: id), .run(query, queryID: id), &actions)
        case (.transaction(let open), .pull(let demand)):
            guard let id = find(demand, open, &actions) else { return }
            start(.taking(queryID: id), .pull(queryID: id, count: demand.count), &actions)
        case (.transaction(let open), .discard(let demand)):
            guard let id = find(demand, open, &actions) else { return }
            start(.taking(queryID: id), .discard(queryID: id, count: demand.count), &actions)
        case (.transaction, .commit): start(.ending, .commit, &actions)
        case (.transaction, .rollBack): start(.ending, .rollBack, &actions)
        default:
            let error = GraphError(.invalidRequest, "\(request.name) means nothing while \(state.description)")
            fail(closingWith: error, &actions)
        }
    }

    private mutating func start(_ request: Current, _ action: Action, _ actions: inout [Action]) {
        current = request
        actions.append(action)
    }

    /// The query whose rows are meant.
    private mutating func find(_ demand: Demand, _ open: [Int], _ actions: inout [Action]) -> Int? {
        if let id = demand.queryID ?? open.last, open.contains(id) { return id }
        let name = demand.queryID.map { "of query \($0)" } ?? "of any query"
        fail(closingWith: GraphError(.invalidRequest, "no rows \(name) are left in this transaction"), &actions)
        return nil
    }

    /// The client does not know what it does: the connection ends.
    private mutating func fail(closingWith error: GraphError, _ actions: inout [Action]) {
        state = .closed
        actions.append(.fail(error))
        actions.append(.close)
    }

    // MARK: Ends

    private mutating func end(_ ending: Ending, _ actions: inout [Action]) {
        guard let request = current.take() else { return }
        if case .failed(let error) = ending {
            switch request {
            // Who cannot log on is nobody to talk to.
            case .greeting, .loggingOn, .resetting: return fail(closingWith: error, &actions)
            case .routing, .beginning, .ending, .running, .taking:
                state = .failed
                return actions.append(.fail(error))
            }
        }
        switch request {
        case .greeting: state = version.hasLogon ? .loggingOn : .ready
        case .loggingOn, .resetting, .ending: state = .ready
        case .routing: break
        case .beginning:
            nextQueryID = 0
            state = .transaction(open: [])
        case .running(nil): state = .streaming
        case .running(let id?): change { $0.append(id) }
        case .taking(let id):
            if case .paused = ending { return }
            if let id { change { $0.removeAll { $0 == id } } } else { state = .ready }
        }
    }

    private mutating func change(_ body: (inout [Int]) -> Void) {
        guard case .transaction(var open) = state else { return }
        body(&open)
        state = .transaction(open: open)
    }
}

extension BoltSession.State {
    /// Goes on "while".
    fileprivate var description: String {
        switch self {
        case .greeting: "HELLO has not been said"
        case .loggingOn: "nobody is logged in"
        case .ready: "nothing is open"
        case .streaming: "a query has rows left"
        case .transaction: "a transaction is open"
        case .failed: "a failure has not been followed by RESET"
        case .closed: "the connection ends"
        }
    }
}
