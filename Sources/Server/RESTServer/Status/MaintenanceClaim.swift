package import GraphModel

/// Who may restart the members now. Tools ask for it at each member, and it hinders nothing but another claim.
///
/// This is a value without a clock.
package struct MaintenanceClaim: Sendable {
    private var held: (token: String, description: String, until: Instant)?

    package init() {}

    /// The holder's description of itself; nil if there is none.
    package func holder(now: Instant) -> String? { held.flatMap { now < $0.until ? $0.description : nil } }

    /// Takes, renews or, with no lifetime, ends the claim. Returns false while another holds it.
    package mutating func take(_ token: String, description: String, for lifetime: Milliseconds, now: Instant) -> Bool {
        guard holder(now: now) == nil || held?.token == token else { return false }
        held = (token, description, now + lifetime)
        return true
    }
}
