internal import Database
internal import FileSystem
internal import GraphModel
internal import Standby
internal import Storage
internal import Synchronization

/// After a disaster, looks for the former primary, and has it step down once it answers.
///
/// Each address has a thread. Nobody waits for these, since one may be in a call to a machine that is gone.
final class FormerPrimaryWatch: Sendable {
    private static let pauseNanoseconds: UInt64 = 1_000_000_000

    private let timeline: Timeline
    private let dialer: BackupDialer
    private let database: Database
    /// nil at a member, which names all members.
    private let ownAddress: String?
    private let logger: Logger
    private let onEnd: @Sendable () -> Void
    private let isOver: Atomic<Bool> = Atomic(false)

    /// Begins at once.
    ///
    /// - Parameter onEnd: is called when the former primary has become a standby.
    init(
        for addresses: [String], by timeline: Timeline, _ dialer: BackupDialer, _ database: Database,
        ownAddress: String?,
        _ logger: Logger, onEnd: @escaping @Sendable () -> Void
    ) {
        self.timeline = timeline
        self.dialer = dialer
        self.database = database
        self.ownAddress = ownAddress
        self.logger = logger
        self.onEnd = onEnd
        database.context.databases.awaitsFormerPrimary = true
        for address in addresses {
            _ = DedicatedThread(name: "martlet-fence") { [self] in
                while !isOver.load(ordering: .relaxed) {
                    // It is expected not to answer, perhaps for good.
                    try? call(address)
                    pauseThread(nanoseconds: Self.pauseNanoseconds)
                }
            }
        }
    }

    func close() { isOver.store(true, ordering: .relaxed) }

    private func call(_ address: String) throws(GraphError) {
        let connection = try dialer.connect(to: address)
        defer { connection.close() }
        let profile = try connection.firstProfile()
        let status = database.pipeline.status
        guard !isOver.load(ordering: .relaxed), let storeID = status.storeID else { return }
        let addresses = ownAddress.map { [$0] } ?? status.members.map(\.backupAddress)
        switch FencingStep(meeting: profile, by: timeline, of: storeID, at: status.applied, addresses: addresses) {
        case .wait: break
        case .tell(let supersession): connection.send(StandbyMessage.supersede(supersession).encode())
        case .end: end(at: address)
        }
    }

    private func end(at address: String) {
        guard !isOver.exchange(true, ordering: .relaxed) else { return }
        logger.info("the former primary at \(address) has stepped down")
        onEnd()
        database.context.databases.awaitsFormerPrimary = false
    }
}

extension LinkConnection {
    /// Blocks until the other end has said who it is.
    func firstProfile() throws(GraphError) -> SourceProfile {
        let payload = try nextPayload()
        guard case .profile(let profile)? = try? SourceMessage(decoding: payload) else {
            throw GraphError(.network, "what it sends cannot be read")
        }
        return profile
    }
}
