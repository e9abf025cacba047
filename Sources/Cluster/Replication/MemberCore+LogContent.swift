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
        }
    }
}

extension MemberCore {
    /// The version that a cluster speaks as soon as every member can.
    static let usualVersion = LogContent.graph.protocolVersion

    /// The version that the cluster should speak, as far as every member can.
    func possibleVersion(_ register: ClusterRegister, upTo wanted: UInt16) -> UInt16 {
        min(register.commonVersion, options.member.protocolVersion, wanted)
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
                default: (.invalidRequest, "this kind of index or constraint cannot be created")
                }
            return GraphError(
                code,
                "\(problem) yet: the programs of members \(old.joined(separator: ", ")) are too old, or ha.protocol_version is below \(version) there. Upgrade them, or take them out of the cluster"
            )
        }
        return GraphError(
            .unavailable,
            "the cluster is about to speak version \(version) of the protocol: nothing was applied, try again")
    }
}

extension MemberEngine {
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
