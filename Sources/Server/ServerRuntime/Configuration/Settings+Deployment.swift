// What a container's files set on all members alike.
extension Settings {
    static let automatic: String = "auto"

    static let installation: OptionalSetting<String> = OptionalSetting(
        "martlet.installation", allowed: "any text, or nothing; the same on all members of a cluster",
        "A name that no other cluster or server has. A load balancer's check with ?installation= fails at all others",
        parse: { $0 })
    static let restoreSource: OptionalSetting<String> = OptionalSetting(
        "martlet.restore.from",
        allowed: "a directory, s3://bucket/path, or nothing; the same on all members of a cluster",
        "A backup to begin with, in place of an empty graph. It is not read where the server or its cluster has data",
        parse: { $0 })
    static let restoreKey: OptionalSetting<String> = OptionalSetting(
        "martlet.restore.encryption_key", allowed: "a path", "The file with the key of that backup, if it is encrypted",
        parse: Parse.text)
}
