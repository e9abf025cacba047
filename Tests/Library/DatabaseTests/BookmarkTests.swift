import Database
import GraphModel
import Testing

@Suite struct BookmarkTests {
    private func bookmark(_ texts: String...) throws(GraphError) -> Bookmark {
        try Bookmark(latestOf: texts.map { .string($0) })
    }

    private func mark(_ number: UInt64) -> Bookmark.Mark {
        Bookmark.Mark(transaction: TransactionID(number), timeline: .first)
    }

    @Test func aPlainNumberMeansTheDefaultDatabase() throws {
        let plain = try bookmark("7", "120", "9")
        #expect(plain[.default] == TransactionID(120))
        #expect(plain[DatabaseID(7)] == nil)
        #expect(plain.text(after: mark(121), in: .default) == "121")
        #expect(try bookmark().isEmpty)
    }

    @Test func theLatestOfEachDatabaseCounts() throws {
        let mixed = try bookmark("5,7:33", "7:20,9:4", "3")
        #expect(mixed[.default] == TransactionID(5))
        #expect(mixed[DatabaseID(7)] == TransactionID(33))
        #expect(mixed[DatabaseID(9)] == TransactionID(4))
    }

    /// As a driver does that keeps only the last one.
    @Test func aBookmarkRemembersEveryDatabaseThatItHasPassed() throws {
        var text = Bookmark().text(after: mark(4), in: DatabaseID(10))
        #expect(text == "10:4")
        text = try bookmark(text).text(after: mark(120), in: .default)
        text = try bookmark(text).text(after: mark(33), in: DatabaseID(7))
        text = try bookmark(text).text(after: mark(5), in: DatabaseID(10))
        #expect(text == "120,7:33,10:5")
    }

    @Test func theTimelineOfAnotherDatabaseIsCarriedOn() throws {
        #expect(try bookmark("7:33@2", "7:5,9:1@0").text(after: mark(4), in: .default) == "4,7:33@2,9:1")
    }

    @Test(arguments: [
        "", "x", ",", "1,", "7:", ":3", "7:3:1", "-1", "7:18446744073709551616", "FB:kcwQ", "3@", "@1", "3@1@1",
        "3@4294967296",
    ])
    func otherTextIsRefused(text: String) {
        #expect(code { () throws(GraphError) in try bookmark(text) } == .invalidBookmark)
    }

    @Test func theNumberOfDatabasesIsBounded() {
        let long = (1...10_000).map { "\($0):1" }
        #expect(code { () throws(GraphError) in try bookmark(long.dropLast().joined(separator: ",")) } == nil)
        #expect(code { () throws(GraphError) in try Bookmark(latestOf: long.map { .string($0) }) } == .invalidBookmark)
    }
}
