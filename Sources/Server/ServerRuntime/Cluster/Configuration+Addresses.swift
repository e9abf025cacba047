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

    /// What to tell other members of a listener.
    func announced(_ address: HostPort) -> HostPort {
        guard ["0.0.0.0", "::", value(Settings.haListenAddress)].contains(address.host),
            let own = value(Settings.haServer).flatMap(HostPort.init)
        else { return address }
        return HostPort(host: own.host, port: address.port)
    }
}
