/// Decides whether a connection between cluster processes has reached the one that was dialled. A name may still resolve
/// to an address that another process has taken over.
package enum PeerIdentity: Sendable {
    /// Others dial this process only by its own address, as they do a member.
    case exact(String)
    /// Others may use another spelling or port, as members do for a coordinator. These are the addresses of other
    /// processes.
    case anyBut(Set<String>)

    package func accepts(dialled address: String) -> Bool {
        switch self {
        case .exact(let own): address == own
        case .anyBut(let others): !others.contains(address)
        }
    }
}
