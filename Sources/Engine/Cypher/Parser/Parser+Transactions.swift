internal import GraphModel

// What stands behind `CALL { … }`: `IN TRANSACTIONS` and its options.
extension Parser {
    /// Parses `IN [n CONCURRENT] TRANSACTIONS …`, whose options stand in any order; nil when something else follows.
    mutating func transactionBatches() throws(GraphError) -> TransactionBatches? {
        guard isNext(.in) else { return nil }
        let offset = current.start
        position += 1
        if !isNext(.transactions) {
            // How many at once is up to the server.
            if !isNext(.concurrent) { _ = try expression() }
            try expect(.concurrent)
        }
        try expect(.transactions)
        var batches = TransactionBatches(offset: offset)
        var given: Set<String> = []
        while let option = ["OF", "ON", "REPORT", "DISJOINT"].first(where: { isWord($0) }) {
            guard given.insert(option).inserted else { throw fail("\(option) stands here once") }
            position += 1
            switch option {
            case "OF":
                batches.rowCount = try expression()
                try expectWord("ROWS", or: "ROW")
            case "ON": try errorHandling(&batches)
            case "DISJOINT": try skipDisjointKeys()
            default:
                try expectWord("STATUS")
                try expect(.as)
                batches.status = try name("a name for the status")
            }
        }
        if batches.status != nil, batches.onError == .fail {
            throw fail("REPORT STATUS needs ON ERROR CONTINUE or ON ERROR BREAK", at: offset)
        }
        return batches
    }

    /// `BY AUTO`, `BY NONE` or `BY (keys)`. Transactions run one after the other, so none meets another in any case.
    private mutating func skipDisjointKeys() throws(GraphError) {
        try expect(.by)
        if acceptWord("AUTO") || acceptWord("NONE") { return }
        try expect(.openParenthesis)
        _ = try list { parser throws(GraphError) in try parser.expression() }
        try expect(.closeParenthesis)
    }

    /// `ON ERROR CONTINUE`, `BREAK`, `FAIL`, or `RETRY [[FOR] n SECONDS] [THEN …]` with one of these.
    private mutating func errorHandling(_ batches: inout TransactionBatches) throws(GraphError) {
        try expectWord("ERROR")
        if acceptWord("RETRY") {
            var seconds: Expression?
            if accept(.for) || [.integer, .float, .dollar].contains(current.kind) {
                seconds = try expression()
                guard ["SECONDS", "SECOND", "SECS", "SEC"].contains(where: { acceptWord($0) }) else {
                    throw expected("SECONDS")
                }
            }
            batches.retries = .init(seconds: seconds)
            guard accept(.then) else { return }
        }
        if acceptWord("CONTINUE") {
            batches.onError = .continue
        } else if acceptWord("BREAK") {
            batches.onError = .break
        } else if !acceptWord("FAIL") {
            throw expected("CONTINUE, BREAK, FAIL or RETRY")
        }
    }

    // MARK: Words that have a meaning only here

    /// Whether a word comes next, in any letter case.
    func isWord(_ word: String, _ count: Int = 0) -> Bool {
        let token = ahead(count)
        return token.kind == .word && text(token).uppercased() == word
    }

    mutating func acceptWord(_ word: String) -> Bool {
        guard isWord(word) else { return false }
        position += 1
        return true
    }

    mutating func expectWord(_ word: String, or other: String? = nil) throws(GraphError) {
        if acceptWord(word) { return }
        if let other, acceptWord(other) { return }
        throw expected(word)
    }
}
