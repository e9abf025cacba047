internal import GraphModel
internal import Transport

// A process behind address translation, or in a container, listens at another address than the others use.
extension Configuration {
    /// Where to listen for those who use `ha.server` or `ha.coordinator`.
    func listened(for address: HostPort) -> HostPort {
        HostPort(host: value(Settings.haListenAddress) ?? address.host, port: address.port)
    }

    /// Where the backup service listens. Backups are asked for where replication is, so by the same address of the machine.
    var backupHost: String {
        value(Settings.backupAddress) ?? value(Settings.haListenAddress)
            ?? value(Settings.haServer).flatMap { HostPort($0)?.host } ?? value(Settings.webAddress)
    }

    /// The setting that ``backupHost`` comes from.
    var keyOfBackupHost: String {
        let keys = [Settings.backupAddress.name, Settings.haListenAddress.name, Settings.haServer.name]
        return keys.first { entries[$0] != nil } ?? Settings.webAddress.name
    }

    /// Replaces `ha.coordinator=auto` by the entry of `ha.coordinators` that has this member's host, or by none.
    ///
    /// Throws `.configuration` if there are several.
    mutating func chooseCoordinator() throws(GraphError) {
        let key = Settings.coordinator.name
        guard let entry = entries[key], entry.text == Settings.automatic else { return }
        let host = value(Settings.haServer).flatMap(HostPort.init)?.host
        let own = (value(Settings.coordinators) ?? []).filter { HostPort($0)?.host == host }
        guard own.count <= 1 else {
            throw GraphError(
                .configuration, "\(entry.source): \(key)=auto fits \(own.joined(separator: " and ")): name one of them")
        }
        entries[key] = own.first.map { Entry(text: $0, source: "\(entry.source), auto") }
    }

    /// What to tell other members of a listener.
    func announced(_ address: HostPort) -> HostPort {
        guard ["0.0.0.0", "::", value(Settings.haListenAddress)].contains(address.host),
            let own = value(Settings.haServer).flatMap(HostPort.init)
        else { return address }
        return HostPort(host: own.host, port: address.port)
    }
}
