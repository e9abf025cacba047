internal import GraphModel
internal import Standby
internal import Transport

// A standby, and what its primary keeps for it.
extension Settings {
    static let standbyOf: OptionalSetting<[HostPort]> = OptionalSetting<[HostPort]>(
        "ha.standby_of", allowed: "host:port,… of the backup services of all members of the primary",
        "Makes a server, or all members of a cluster, a standby, which follows all databases of that primary and serves reads",
        parse: { text in
            let names = Parse.addresses(text) ?? []
            let addresses = names.compactMap { HostPort($0) }.filter { $0.port != 0 }
            return !names.isEmpty && Set(addresses.map(\.description)).count == names.count ? addresses : nil
        })
    static let standbyName: OptionalSetting<String> = OptionalSetting<String>(
        "ha.standby_name", allowed: StandbyName.allowed,
        "What the primary calls this standby; absent: the name of the machine and the HTTP port, or the first of its coordinators",
        parse: { StandbyName.isValid($0) && !$0.hasPrefix("_") ? $0 : nil })
    static let standbySecretFile: OptionalSetting<String> = OptionalSetting<String>(
        "ha.standby_secret_file", allowed: "a path",
        "The secret of the primary; absent: this server's own secret or certificate", parse: Parse.text)
    static let standbyPlainText: Setting<Bool> = Setting<Bool>(
        "ha.standby_plain_text", default: "false", allowed: "true or false",
        "Whether a standby follows without TLS, as it must for a primary without a secret or certificates",
        parse: Parse.boolean)
    static let standbyDelay: Setting<Milliseconds> = Setting<Milliseconds>(
        "ha.standby_delay", default: "0", allowed: "a duration",
        "How long a standby keeps each transaction on its disk before it applies it. Revocations do not wait",
        parse: Parse.duration)
    static let standbyKeepSize: Setting<UInt64> = Setting<UInt64>(
        "ha.standby_keep_size", default: "4G", allowed: "bytes, or with k, M, G",
        "At a primary: how much log each database keeps for a standby that is behind, whatever keep_logical_logs says",
        parse: Parse.byteCount)

    static let ofStandbys: [SettingKey] = [
        standbyOf.key, standbyName.key, standbySecretFile.key, standbyPlainText.key, standbyDelay.key,
        standbyKeepSize.key,
    ]
}
