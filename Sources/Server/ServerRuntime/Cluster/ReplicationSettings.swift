internal import Coordination
internal import Database
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Standby
internal import Storage

extension ReplicationOptions {
    /// What the configuration says about this member's part in its cluster.
    init(_ configuration: Configuration, address: String, clusterName: String) throws(GraphError) {
        let id = try configuration.required(Settings.serverID, because: "it is needed with \(Settings.mode.name)=HA")
        let isSlaveOnly =
            configuration.value(Settings.slaveOnly) || configuration.value(Settings.updateMode) == UpdateMode.none
        self.init(
            member: .init(
                id: MemberID(UInt32(id)), address: address, isSlaveOnly: isSlaveOnly,
                protocolVersion: UInt16(configuration.value(Settings.protocolVersion))),
            clusterName: clusterName)
        if !configuration.isSet(Settings.protocolVersion) {
            foundingVersion = UInt16(ReplicationMessage.protocolVersion)
        }
        foundsWithDatabases = true
        let layout = InstallationLayout(location: configuration.path(Settings.location))
        storeThatAllowsDatabases = layout.storeThatAllowsDatabases(inCluster: true, POSIXFileSystem())
        epochBeforeFounding = try SideFile.read(beside: layout.location)?.timeline?.baseEpoch ?? .zero
        areFoundersNamed = configuration.hasChangedSides
        mayFound = configuration.value(Settings.mayFound) && !configuration.awaitsRestore
        waitsForFounders = configuration.value(Settings.waitsForFounders)
        heartbeatInterval = configuration.value(Settings.heartbeatInterval)
        leaseTime = configuration.value(Settings.leaseTime)
        syncTimeout = configuration.value(Settings.syncTimeout)
        writeTimeout = configuration.value(Settings.writeTimeout)
        syncSetMinimum = configuration.value(Settings.syncSetMinimum)
        commitMode = configuration.value(Settings.commitMode) == .optimistic ? .optimistic : .quorum
        pushFactor = configuration.value(Settings.pushFactor)
        pushStrategy = configuration.value(Settings.pushStrategy)
        pullInterval = configuration.value(Settings.pullInterval)
        comparisonInterval = configuration.value(Settings.comparisonInterval)
        lagLimit = configuration.value(Settings.lagLimit)
        branchedDataPolicy = configuration.value(Settings.branchedDataPolicy)
        (profile.zone, profile.coordinator) = (
            configuration.value(Settings.zone) ?? "", configuration.value(Settings.coordinator) ?? ""
        )
        (profile.priority, profile.isDrained) = (
            UInt16(configuration.value(Settings.priority)), configuration.value(Settings.drained)
        )
        (needsTwoZones, failbackDelay) = (
            configuration.value(Settings.commitZones) == 2, configuration.value(Settings.failbackDelay)
        )
        if needsTwoZones, profile.zone.isEmpty || commitMode == .optimistic {
            throw GraphError(
                .configuration,
                "\(Settings.commitZones.name)=2 needs \(Settings.zone.name) and \(Settings.commitMode.name)=quorum")
        }
        guard leaseTime.rawValue >= 3 * heartbeatInterval.rawValue else {
            throw GraphError(
                .configuration,
                "\(Settings.leaseTime.name)=\(leaseTime) is too short for \(Settings.heartbeatInterval.name)=\(heartbeatInterval): it must be three times as long at least"
            )
        }
    }

    private typealias UpdateMode = Settings.UpdateMode
}
