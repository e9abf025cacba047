internal import Backup
internal import FileSystem
package import GraphModel
package import Transport

// How a backup on the same machine reaches the server that has this configuration.
extension Configuration {
    /// Such as `single://127.0.0.1:6362`. Throws `.configuration` where the server has no known port for backups.
    package func backupSource() throws(GraphError) -> String {
        guard value(Settings.backupEnabled) else {
            throw GraphError(.configuration, "\(Settings.backupEnabled.name)=false: set it to true for backups")
        }
        let port = value(Settings.backupPort)
        guard port != 0 else {
            throw GraphError(
                .configuration, "\(Settings.backupPort.name)=0: only the server knows its port; name one, or use --from"
            )
        }
        // A member's certificate names the host that it announces.
        let host = announced(HostPort(host: backupHost, port: port)).host
        let address = HostPort(host: ["0.0.0.0": "127.0.0.1", "::": "::1"][host] ?? host, port: port)
        let mode: BackupSource.Mode = value(Settings.mode) == .ha ? .ha : .single
        return "\(mode.rawValue)://\(address)"
    }

    /// nil for a single server.
    package var clusterNameForBackups: String? { value(Settings.mode) == .ha ? value(Settings.clusterName) : nil }

    /// The server's certificate or secret; nil where it asks for none.
    package func securityForBackups() throws(GraphError) -> TLSClient? {
        let silent = Logger(label: "backup", output: LogOutput(forwardingTo: { _, _, _, _ in }))
        if let security = try PeerSecurity.configured(self, silent) { return security.client }
        guard value(Settings.authEnabled), POSIXFileSystem().exists(ownSecretPath) else { return nil }
        return try PeerSecurity(secretPath: ownSecretPath).client
    }

    /// The secret that a single server with logins makes at its first start.
    var ownSecretPath: String { path(Settings.location) + ".secret" }
}
