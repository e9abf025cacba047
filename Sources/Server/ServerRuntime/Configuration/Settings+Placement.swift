internal import GraphModel

// Zones, routing and maintenance of a cluster.
extension Settings {
    enum Router: String { case client = "CLIENT", server = "SERVER" }

    static let zone = OptionalSetting<String>(
        "ha.zone", allowed: "a name", "The failure domain of this member, such as a rack or a data centre",
        parse: Parse.text)
    static let commitZones = Setting<Int>(
        "ha.commit_zones", default: "1", allowed: "1 or 2; the same on all members",
        "Zones that must have a commit before it is acknowledged", parse: Parse.integer(1...2))
    static let priority = Setting<Int>(
        "ha.priority", default: "0", allowed: "0 to 1000", "The mastership moves to the member with the highest one",
        parse: Parse.integer(0...1000))
    static let failbackDelay = Setting<Milliseconds>(
        "ha.failback_delay", default: "10s", allowed: "a duration", "How long that member must have been healthy first",
        parse: Parse.duration)
    static let lagLimit = Setting<Milliseconds>(
        "ha.lag_limit", default: "10s", allowed: "a duration",
        "A member that lags by more, beyond its ha.pull_interval, leaves the readers of routing tables unless all do, and fails /hastatus/connected",
        parse: Parse.duration)
    static let stallLimit: Setting<Milliseconds> = Setting<Milliseconds>(
        "ha.stall_limit", default: "60s", allowed: "a duration; 0 is never",
        "A server whose disk has hung for so long, while the other members work, ends its process",
        parse: Parse.duration)
    static let drained = Setting<Bool>(
        "ha.drained", default: "false", allowed: "true or false",
        "Whether this member gives up the mastership and turns load balancers and drivers away; it still replicates and votes",
        parse: Parse.boolean)
    static let router = Setting<Router>(
        "dbms.routing.default_router", default: "CLIENT", allowed: "CLIENT or SERVER",
        "Whether routing tables name the members, or only the address that the client has used, as behind a proxy",
        parse: { Router(rawValue: $0.uppercased()) })
    static let routingLifetime: Setting<Milliseconds> = Setting<Milliseconds>(
        "dbms.routing_ttl", default: "10s", allowed: "a duration of 1s or more",
        "How long drivers keep a routing table that names the members",
        parse: { Parse.duration($0).flatMap { $0 >= 1000 ? $0 : nil } })
    static let peerFallback = OptionalSetting<String>(
        "ha.tls.fallback", allowed: "plain, certificates, or the path of a secret",
        "A second way to connect to other processes, while the cluster changes from one to the other", parse: Parse.text
    )
}
