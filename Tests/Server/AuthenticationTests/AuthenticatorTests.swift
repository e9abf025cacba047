import Authentication
import GraphModel
import Security
import Synchronization
import Testing

@Suite(.timeLimit(.minutes(5))) struct AuthenticatorTests {
    /// Cheap hashes, so that the tests take no time.
    private static let cost = PasswordHash.Cost(rounds: 4, blockSize: 1) ?? .standard

    /// Users in memory, and what the authenticator wanted to improve.
    private final class Users: Sendable {
        let passwords: PasswordThread
        private let state: Mutex<(accounts: Accounts, improved: [String])>

        init(_ cost: PasswordHash.Cost = AuthenticatorTests.cost) throws {
            passwords = PasswordThread(cost: cost)
            let cheap = PasswordThread(cost: AuthenticatorTests.cost)
            defer { cheap.close() }
            var accounts = Accounts()
            let roles: [String: Set<Role>] = ["root": [.admin], "eve": [.reader]]
            for (name, roles) in roles {
                let hash = try cheap.hash("\(name)-secret")
                accounts.set(try Account(name, password: hash, mustChangePassword: false, roles: roles))
            }
            state = Mutex((accounts, []))
        }

        deinit { passwords.close() }

        var accounts: Accounts { state.withLock { $0.accounts } }
        var improved: [String] { state.withLock { $0.improved } }
        func change(_ name: String, _ body: (inout Account) -> Void) throws {
            try state.withLock { try $0.accounts.change(name, body) }
        }

        func authenticator(_ limiter: LoginLimiter = LoginLimiter()) -> Authenticator {
            Authenticator(passwords, limiter: limiter, accounts: { [self] in accounts }) { [self] login, _ in
                state.withLock { $0.improved.append(login.name) }
            }
        }
    }

    private static func code(
        _ authenticator: Authenticator, _ name: String, _ password: String, from address: String = "10.0.0.1"
    ) async -> ErrorCode? {
        do throws(GraphError) {
            _ = try await authenticator.logOn(.password(name: name, password: password), from: address)
            return nil
        } catch {
            return error.code
        }
    }

    /// The first and third example of RFC 7914, as far as a hash is long.
    @Test(arguments: [
        (4, 1, "", "", "77d6576238657b203b19ca42c18a0497f16b4844e3074ae8dfdffa3fede21442"),
        (
            14, 8, "pleaseletmein", "SodiumChloride",
            "7023bdcb3afd7348461c06cd81fd38ebfda8fbba904f8e3ea9b543f6545da1f2"
        ),
    ])
    func scryptIsAsInTheStandard(rounds: Int, blockSize: Int, password: String, salt: String, key: String) throws {
        let thread = PasswordThread()
        defer { thread.close() }
        let digits = Array(key)
        let bytes = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(digits[$0...$0 + 1]), radix: 16)
        }
        let cost = try #require(PasswordHash.Cost(rounds: rounds, blockSize: blockSize))
        #expect(try thread.matches(password, PasswordHash(cost, salt: Array(salt.utf8), key: bytes)))
        #expect(try !thread.matches(password + "x", PasswordHash(cost, salt: Array(salt.utf8), key: bytes)))
    }

    @Test func everyHashHasItsOwnSalt() throws {
        let thread = PasswordThread(cost: Self.cost)
        defer { thread.close() }
        let (first, second) = (try thread.hash("secret"), try thread.hash("secret"))
        #expect(first != second)
        #expect(try thread.matches("secret", first) && thread.matches("secret", second))
    }

    @Test func onlyTheRightPasswordLogsOn() async throws {
        let users = try Users()
        let authenticator = users.authenticator()
        #expect(await Self.code(authenticator, "eve", "eve-secret") == nil)
        #expect(await Self.code(authenticator, "eve", "root-secret") == .unauthorized)
        #expect(await Self.code(authenticator, "nobody", "eve-secret") == .unauthorized)
        #expect(await Self.code(authenticator, "eve", "") == .unauthorized)
    }

    /// The second time it costs no hash, until something changes.
    @Test func whoIsKnownIsKnownAtOnce() async throws {
        let users = try Users()
        let authenticator = users.authenticator()
        let eve = Credentials.password(name: "eve", password: "eve-secret")
        #expect(try authenticator.logOnAtOnce(eve, from: "a") == nil)
        let login = try await authenticator.logOn(eve, from: "a")
        #expect(try authenticator.logOnAtOnce(eve, from: "b") == login)
        #expect(try authenticator.logOnAtOnce(.password(name: "eve", password: "eve-secreT"), from: "a") == nil)
        #expect(try authenticator.access(of: login)?.user == "eve")
        try users.change("eve") { $0.isSuspended = true }
        #expect(try authenticator.logOnAtOnce(eve, from: "a") == nil)
        #expect(try authenticator.access(of: login) == nil)
        #expect(await Self.code(authenticator, "eve", "eve-secret") == .unauthorized)
        try users.change("eve") { $0.isSuspended = false }
        let hash = try users.passwords.hash("another one")
        try users.change("eve") { $0.setPassword(hash, mustChange: false) }
        #expect(await Self.code(authenticator, "eve", "eve-secret") == .unauthorized)
        #expect(await Self.code(authenticator, "eve", "another one") == nil)
    }

    @Test func manyAtOnceWithTheSameCredentialsAreNotLockedOut() async throws {
        let users = try Users()
        let authenticator = users.authenticator()
        let codes = await withTaskGroup(of: ErrorCode?.self) { group in
            for _ in 0..<300 { group.addTask { await Self.code(authenticator, "eve", "eve-secret") } }
            return await group.reduce(into: [ErrorCode?]()) { $0.append($1) }
        }
        #expect(codes.allSatisfy { $0 == nil })
    }

    @Test func manyGuessesAtOnceGetNoMoreComparisons() async throws {
        let users = try Users()
        let authenticator = users.authenticator(LoginLimiter(lockTime: 3_600_000))
        let codes = await withTaskGroup(of: ErrorCode?.self) { group in
            for number in 0..<300 { group.addTask { await Self.code(authenticator, "eve", "guess \(number)") } }
            return await group.reduce(into: [ErrorCode?]()) { $0.append($1) }
        }
        #expect(codes.count { $0 == .unauthorized } == 3 && codes.count { $0 == .authenticationRateLimit } == 297)
    }

    /// Also the right one is refused then: otherwise somebody could go on guessing.
    @Test func wrongPasswordsLockTheNameAtThatAddress() async throws {
        let users = try Users()
        let authenticator = users.authenticator(LoginLimiter(lockTime: 3_600_000))
        #expect(await Self.code(authenticator, "eve", "eve-secret") == nil)
        for number in 0..<3 { #expect(await Self.code(authenticator, "eve", "guess \(number)") == .unauthorized) }
        #expect(await Self.code(authenticator, "eve", "guess") == .authenticationRateLimit)
        #expect(await Self.code(authenticator, "eve", "eve-secret") == .authenticationRateLimit)
        #expect(await Self.code(authenticator, "root", "root-secret") == nil)
        #expect(await Self.code(authenticator, "eve", "eve-secret", from: "10.0.0.2") == nil)
    }

    @Test func aWeakHashIsReplacedWhenItsOwnerLogsOn() async throws {
        let users = try Users(try #require(PasswordHash.Cost(rounds: 6, blockSize: 1)))
        let authenticator = users.authenticator()
        #expect(await Self.code(authenticator, "eve", "wrong") == .unauthorized)
        #expect(users.improved.isEmpty)
        #expect(await Self.code(authenticator, "eve", "eve-secret") == nil)
        #expect(users.improved == ["eve"])
    }

    @Test func tokensLogOnUntilTheyExpire() throws {
        let users = try Users()
        let authenticator = users.authenticator()
        let (text, stored) = Authenticator.makeToken(for: "eve", expiresAt: .max)
        #expect { try authenticator.logOnAtOnce(.token(text), from: "a") } throws: { error in
            (error as? GraphError)?.code == .unauthorized
        }
        try users.change("eve") { $0.tokens = [stored] }
        #expect(try authenticator.logOnAtOnce(.token(text), from: "a")?.name == "eve")
        let other = Authenticator.makeToken(for: "root", expiresAt: 1)
        try users.change("root") { $0.tokens = [other.stored] }
        for wrong in [other.text, "", "x", "AAAA", text.uppercased()] {
            #expect { try authenticator.logOnAtOnce(.token(wrong), from: "a") } throws: { error in
                (error as? GraphError)?.code == .unauthorized
            }
        }
    }
}
