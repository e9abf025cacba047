import BoltServer
import GraphModel
import Testing

/// The protocol without a socket: what a client says, and what the server does about it.
@Suite struct SessionTests {
    /// Lets a session know of events, and tells its actions in words.
    private struct Conversation {
        private var session: BoltSession
        private(set) var actions: [String] = []

        init(_ version: BoltVersion = BoltVersion(5, 4)) { session = BoltSession(version) }

        /// With a client that is logged on.
        static var ready: Conversation {
            var conversation = Conversation()
            conversation.says(.hello(.test), .logon(.test))
            conversation.ends(.done)
            conversation.ends(.done)
            conversation.forget()
            return conversation
        }

        var state: BoltSession.State { session.state }
        var isFull: Bool { session.isFull }

        mutating func says(_ requests: BoltRequest...) {
            for request in requests { handle(.received(request, byteCount: 100)) }
        }

        mutating func ends(_ ending: BoltSession.Ending) { handle(.ended(ending)) }

        mutating func forget() { actions = [] }

        mutating func handle(_ event: BoltSession.Event) {
            var new: [BoltSession.Action] = []
            session.handle(event, into: &new)
            actions += new.map(Self.words)
        }

        private static func words(_ action: BoltSession.Action) -> String {
            func of(_ id: Int?) -> String { id.map { " of \($0)" } ?? "" }
            return switch action {
            case .succeed: "succeed"
            case .ignore: "ignore"
            case .fail(let error): "fail \(error.code.name.split(separator: ".").last ?? "")"
            case .interrupt: "interrupt"
            case .close: "close"
            case .greet: "greet"
            case .logOn: "log on"
            case .route: "route"
            case .begin: "begin"
            case .run(let query, let id): "run \(query.text)" + (id.map { " as \($0)" } ?? "")
            case .pull(let id, let count): "pull \(count.map { "\($0)" } ?? "all")" + of(id)
            case .discard(let id, let count): "discard \(count.map { "\($0)" } ?? "all")" + of(id)
            case .commit: "commit"
            case .rollBack: "roll back"
            case .reset: "reset"
            }
        }
    }

    private let failure = BoltSession.Ending.failed(GraphError(.syntaxError, "x"))

    @Test func aClientIntroducesItselfAndLogsOn() {
        var client = Conversation()
        client.says(.hello(.test), .logon(.test))
        #expect(client.actions == ["greet"])
        client.ends(.done)
        #expect(client.actions == ["greet", "log on"] && client.state == .loggingOn)
        client.ends(.done)
        #expect(client.state == .ready)
    }

    @Test func anOlderClientLogsOnWithItsGreeting() {
        var client = Conversation(BoltVersion(4, 4))
        client.says(.hello(.test))
        client.ends(.done)
        #expect(client.state == .ready)
    }

    @Test func whoCannotLogOnIsLeft() {
        var client = Conversation()
        client.says(.hello(.test), .logon(.test), .run("a"))
        client.ends(.done)
        client.ends(.failed(GraphError(.unauthorized, "x")))
        #expect(client.actions == ["greet", "log on", "fail Unauthorized", "close"] && client.state == .closed)
    }

    @Test func requestsAreCarriedOutInOrder() {
        var client = Conversation.ready
        client.says(.run("a"), .pull(), .run("b"))
        #expect(client.actions == ["run a"])
        client.ends(.done)
        #expect(client.actions == ["run a", "pull all"] && client.state == .streaming)
        client.ends(.done)
        #expect(client.actions == ["run a", "pull all", "run b"])
    }

    @Test func rowsComeInPortions() {
        var client = Conversation.ready
        client.says(.run("a"), .pull(10))
        client.ends(.done)
        client.ends(.paused)
        client.says(.discard())
        client.ends(.done)
        #expect(client.actions == ["run a", "pull 10", "discard all"] && client.state == .ready)
    }

    @Test func whatFollowsAFailureIsIgnoredUntilReset() {
        var client = Conversation.ready
        client.says(.begin(.init()), .run("a"), .pull(), .commit)
        client.ends(.done)
        client.ends(failure)
        #expect(client.actions == ["begin", "run a as 0", "fail SyntaxError", "ignore", "ignore"])
        client.forget()
        client.says(.run("b"), .reset)
        #expect(client.actions == ["ignore", "reset"])
        client.ends(.done)
        #expect(client.state == .ready)
    }

    @Test func aTransactionHasSeveralResultsAtOnce() {
        var client = Conversation.ready
        client.says(.begin(.init()), .run("a"), .run("b"))
        for _ in 0..<3 { client.ends(.done) }
        #expect(client.state == .transaction(open: [0, 1]))
        client.says(.pull(5, of: 0))
        client.ends(.paused)
        client.says(.pull())
        client.ends(.done)
        #expect(client.state == .transaction(open: [0]))
        client.says(.pull(of: 0))
        client.ends(.done)
        client.says(.commit)
        client.ends(.done)
        #expect(
            client.actions == [
                "begin", "run a as 0", "run b as 1", "pull 5 of 0", "pull all of 1", "pull all of 0", "commit",
            ])
        #expect(client.state == .ready)
    }

    @Test func resetInterruptsWhatRunsAndSkipsWhatWaits() {
        var client = Conversation.ready
        client.says(.run("a"), .pull(), .run("b"), .reset, .run("c"))
        #expect(client.actions == ["run a", "interrupt"])
        client.ends(.failed(GraphError(.terminated, "x")))
        #expect(client.actions == ["run a", "interrupt", "fail Terminated", "ignore", "ignore", "reset"])
        client.ends(.done)
        #expect(client.actions.last == "run c")
    }

    @Test func aCommitThatResetCannotStopIsAnsweredTruthfully() {
        var client = Conversation.ready
        client.says(.begin(.init()), .commit, .run("late"), .reset)
        client.ends(.done)
        // It was under way already.
        #expect(client.actions == ["begin", "interrupt", "ignore", "ignore", "reset"])
    }

    @Test(arguments: [
        BoltRequest.pull(), .discard(), .commit, .rollBack, .hello(.test), .logon(.test),
    ])
    func whatMeansNothingEndsTheConnection(_ request: BoltRequest) {
        var client = Conversation.ready
        client.says(request)
        #expect(client.actions == ["fail Invalid", "close"])
        client.says(.run("a"))
        #expect(client.actions.count == 2)
    }

    @Test func nothingCountsBeforeTheGreeting() {
        for request in [BoltRequest.run("a"), .reset, .logon(.test), .begin(.init())] {
            var client = Conversation()
            client.says(request)
            #expect(client.actions == ["fail Invalid", "close"], "\(request.name)")
        }
    }

    @Test func whoSendsFarAheadIsNotReadAnyMore() {
        var client = Conversation.ready
        for _ in 0..<300 { client.says(.run("a")) }
        #expect(client.isFull && client.actions == ["run a"])
    }

    @Test func goodbyeEndsItWithoutAWord() {
        var client = Conversation.ready
        client.says(.goodbye)
        #expect(client.actions == ["close"] && client.state == .closed)
    }
}

extension Credentials {
    static let test = Credentials(scheme: "basic", principal: "neo4j", credentials: "secret")
}

extension Greeting {
    static let test = Greeting(userAgent: "test", credentials: nil, wantsUTC: false)
}

extension BoltRequest {
    static func run(_ text: String) -> BoltRequest {
        .run(Query(text: text, parameters: [:], transaction: TransactionRequest()))
    }
    static func pull(_ count: Int? = nil, of queryID: Int? = nil) -> BoltRequest {
        .pull(Demand(count: count, queryID: queryID))
    }
    static func discard(_ count: Int? = nil) -> BoltRequest { .discard(Demand(count: count)) }
}
