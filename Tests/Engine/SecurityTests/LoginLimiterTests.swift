import GraphModel
import Security
import Testing

/// Time is given: these tests wait for nothing.
@Suite struct LoginLimiterTests {
    private static func at(_ seconds: UInt64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    @Test func threeWrongPasswordsLockForSomeSeconds() {
        var limiter = LoginLimiter()
        for _ in 0..<3 {
            #expect(!limiter.isLocked("eve", from: "10.0.0.1", now: Self.at(100)))
            limiter.begin("eve", from: "10.0.0.1", now: Self.at(100))
        }
        #expect(limiter.isLocked("eve", from: "10.0.0.1", now: Self.at(104)))
        // Others go on, and so does she at another place.
        #expect(!limiter.isLocked("bob", from: "10.0.0.1", now: Self.at(104)))
        #expect(!limiter.isLocked("eve", from: "10.0.0.2", now: Self.at(104)))
        #expect(!limiter.isLocked("eve", from: "10.0.0.1", now: Self.at(105)))
        // The next wrong one is enough now.
        limiter.begin("eve", from: "10.0.0.1", now: Self.at(106))
        #expect(limiter.isLocked("eve", from: "10.0.0.1", now: Self.at(107)))
    }

    @Test func aRightPasswordMakesUpForWrongOnes() {
        var limiter = LoginLimiter()
        for _ in 0..<50 {
            limiter.begin("eve", from: "a", now: Self.at(1))
            limiter.begin("eve", from: "a", now: Self.at(1))
            limiter.succeed("eve", from: "a")
        }
        #expect(!limiter.isLocked("eve", from: "a", now: Self.at(1)))
    }

    @Test func whatNobodyComparedCountsForNothing() {
        var limiter = LoginLimiter()
        for _ in 0..<2 { limiter.begin("eve", from: "a", now: Self.at(1)) }
        for _ in 0..<200 {
            limiter.begin("eve", from: "a", now: Self.at(1))
            limiter.withdraw("eve", from: "a")
        }
        #expect(!limiter.isLocked("eve", from: "a", now: Self.at(1)))
        limiter.begin("eve", from: "a", now: Self.at(1))
        #expect(limiter.isLocked("eve", from: "a", now: Self.at(1)))
    }

    @Test func whoTriesManyNamesIsLockedOutAltogether() {
        var limiter = LoginLimiter()
        for number in 0..<100 { limiter.begin("user\(number)", from: "a", now: Self.at(1)) }
        #expect(limiter.isLocked("bob", from: "a", now: Self.at(2)))
        #expect(!limiter.isLocked("bob", from: "b", now: Self.at(2)))
    }

    @Test func typingErrorsBehindAProxyDoNotAddUp() {
        var limiter = LoginLimiter()
        for minute: UInt64 in 1...300 {
            let now = Instant(nanoseconds: minute * 60_000_000_000)
            limiter.begin("user\(minute)", from: "proxy", now: now)
            #expect(!limiter.isLocked("bob", from: "proxy", now: now))
        }
    }

    /// It must not grow with what strangers send.
    @Test func itsMemoryIsBounded() {
        var limiter = LoginLimiter()
        for number in 0..<40_000 { limiter.begin("user\(number)", from: "a\(number % 7)", now: Self.at(1)) }
        #expect(limiter.isLocked("bob", from: "a1", now: Self.at(2)))
    }

    @Test func itCanBeOff() {
        var limiter = LoginLimiter(failureCountMaximum: 0)
        for _ in 0..<1000 { limiter.begin("eve", from: "a", now: Self.at(1)) }
        #expect(!limiter.isLocked("eve", from: "a", now: Self.at(1)))
    }
}
