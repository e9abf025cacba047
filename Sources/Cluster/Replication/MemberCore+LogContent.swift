internal import Coordination
internal import GraphModel
package import Storage

extension LogContent {
    /// The version of the protocol that a cluster must speak before its log holds this. A version above 2 keeps earlier
    /// programs out of the cluster for good. So the cluster speaks it only once the log needs it.
    package var protocolVersion: UInt16 {
        switch self {
        case .graph: 2
        case .users: 3
        case .capturedChanges: 4
        case .schemaVariants, .segmentFormat3: 5
        case .analyzerVersions, .databases, .roles: 6
        case .aliases, .extremeInstants, .migration: 7
        }
    }
}

extension MemberCore {
    /// The version that a cluster speaks as soon as every member can.
    static let usualVersion = LogContent.graph.protocolVersion

    /// The newest version that this member agrees to.
    package var agreedVersion: UInt16 { agreedVersion(in: register) }

    /// What this member's entry in the register says.
    ///
    /// A member with a ``ReplicationOptions/foundingVersion`` offers it only while there is neither a cluster nor a store
    /// of its own, and later follows the version that the register has recorded. So only a founding on empty stores goes
    /// beyond the default: an upgrade or a wiped member never does. A store that allows CREATE DATABASE counts as empty,
    /// because its `system` may need any version. And every other database begins with the version of the default one.
    func agreedVersion(in register: ClusterRegister?) -> UInt16 {
        let configured = options.member.protocolVersion
        guard let newest = options.foundingVersion, let register else { return configured }
        guard register.storeID == .none else { return max(configured, min(register.clusterVersion, newest)) }
        if options.database != .default { return max(configured, min(server.clusterVersion, newest)) }
        return store == .open && !hasStoreThatAllowsDatabases ? configured : newest
    }

    private var hasStoreThatAllowsDatabases: Bool {
        store == .open && options.member.storeID == options.storeThatAllowsDatabases
    }

    /// The version of a cluster that this member founds with the members of the register.
    func versionAtFounding(_ register: ClusterRegister) -> UInt16 {
        let ofDatabases = LogContent.databases.protocolVersion
        if options.database != .default {
            return possibleVersion(register, upTo: max(ofDatabases, server.clusterVersion))
        }
        if let newest = options.foundingVersion, isBornWithDatabases(register) {
            return min(newest, register.commonVersion)
        }
        return possibleVersion(register, upTo: Self.usualVersion)
    }

    /// Whether no application can rely on the refusal of CREATE DATABASE in a cluster that this member founds with the members
    /// of the register, and all of them can have several databases.
    func isBornWithDatabases(_ register: ClusterRegister) -> Bool {
        (hasStoreThatAllowsDatabases || register.members.allSatisfy { $0.storeID == .none })
            && register.commonVersion >= LogContent.databases.protocolVersion
    }

    /// The version that the cluster should speak, as far as every member can.
    func possibleVersion(_ register: ClusterRegister, upTo wanted: UInt16) -> UInt16 {
        min(register.commonVersion, agreedVersion(in: register), wanted)
    }

    /// The version that this member, as master, has been asked for.
    var wantedVersion: UInt16 {
        if case .master(let master) = role { return master.wantedVersion }
        return Self.usualVersion
    }

    /// Why the log may not hold this now; nil when it may. It can be tried again when the cluster only has to agree on
    /// the version.
    func refusal(of content: LogContent) -> GraphError? {
        let version = content.protocolVersion
        guard content > .graph, let register, clusterVersion < version else { return nil }
        let old = register.members.filter { $0.protocolVersion < version }.map { "\($0.id.rawValue)" }
        guard old.isEmpty else {
            let (code, problem): (ErrorCode, String) =
                switch content {
                case .users: (.usersUnsupported, "users cannot be made or changed")
                case .capturedChanges: (.captureUnsupported, "changes cannot be captured")
                case .databases: (.unsupportedAdministration, "there cannot be a second database")
                case .roles: (.unsupportedAdministration, "there cannot be custom roles or privileges")
                case .aliases: (.unsupportedAdministration, "a database cannot have an alias, nor a privilege a date")
                case .extremeInstants:
                    (.invalidRequest, "a date-time whose year in UTC has ten digits cannot be stored")
                case .migration: (.invalidRequest, "neither a database nor a password can be taken from Neo4j")
                case .analyzerVersions: (.invalidRequest, "a full-text index with this analyzer cannot be created")
                default: (.invalidRequest, "a VECTOR value, or this kind of index or constraint, cannot be stored")
                }
            return GraphError(
                code,
                "\(problem) yet: members \(old.joined(separator: ", ")) do not agree to version \(version) of the protocol. Set ha.protocol_version=\(version) there and restart them one after the other; a program that refuses this value has to be upgraded first"
            )
        }
        return GraphError(
            .unavailable,
            "the cluster is about to speak version \(version) of the protocol: nothing was applied, try again")
    }
}

extension MemberEngine {
    /// Tells the store whether every member agrees to the newest analyzers. Without the register, only the master's
    /// messages can show that.
    func noteAnalyzerVersions() {
        let version = LogContent.analyzerVersions.protocolVersion
        let allAgree = core.register?.members.allSatisfy { $0.protocolVersion >= version } ?? false
        store?.isHeldToFirstAnalyzers = core.clusterVersion < version && !allAgree
    }

    /// Lets checkpoints write format 3 once every member reads it. A master asks for that when its store has grown.
    func negotiateSegmentFormat(_ now: Instant) {
        guard let store, let register = core.register else { return }
        let version = LogContent.segmentFormat3.protocolVersion
        store.allowsFormat3 = register.clusterVersion >= version
        if core.isMaster, core.wantedVersion < version, core.possibleVersion(register, upTo: version) == version,
            store.gainsFromFormat3
        {
            step(.versionWanted(version), now)
        }
    }
}
