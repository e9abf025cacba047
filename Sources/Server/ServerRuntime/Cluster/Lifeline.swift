internal import Database
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Synchronization
internal import Transport

/// Asks the other members how they are while this member's thread stands still. That thread has the usual connections, so this
/// has its own, on an event loop of its own. Both are made when they are first needed.
final class Lifeline: Watchdog.Peers {
    private let member: ClusterMember
    private let announcements: MemberAnnouncements
    private let options: TCPNetwork.Options
    private let security: PeerSecurity?
    private let open: Mutex<(network: TCPNetwork, loop: MemberLoop)?> = Mutex(nil)

    init(
        of member: ClusterMember, _ announcements: MemberAnnouncements, _ options: TCPNetwork.Options,
        _ security: PeerSecurity?
    ) {
        self.member = member
        self.announcements = announcements
        self.options = options
        self.security = security
    }

    var haveWorkingMaster: Bool { announcements.hasWorkingMaster }

    func ask() {
        let network = open.withLock { open in
            let made = open ?? makeNetwork()
            open = made
            return made.network
        }
        for address in member.addressesOfOthers { network.send(MemberAnnouncements.question, to: address) }
    }

    private func makeNetwork() -> (network: TCPNetwork, loop: MemberLoop) {
        let loop = MemberLoop.take(named: "martlet-inquiry")
        // The others tell their connections apart by this. They answer over the same one, and never dial it.
        let name = "watchdog-of-member-\(member.id.rawValue).invalid:1"
        let network = TCPNetwork(ownAddress: name, options: options, security: security, group: loop.loop)
        network.setHandlers(
            .init(received: { [announcements] frame, _ in announcements.take(frame) }, linkDown: { _ in }))
        return (network, loop)
    }

    func close() async {
        guard let (network, loop) = open.withLock({ $0.take() }) else { return }
        await network.close()
        loop.giveBack()
    }
}
