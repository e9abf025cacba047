/// What becomes of a key of Neo4j that is no setting of Martlet. It is obeyed, or ends the start, or is named in the log.
enum KeyMeaning {
    /// It stands for these settings.
    case settings([(key: String, text: String)])
    /// It has no effect, for this reason, and nothing is opened by that.
    case ignored(String)
    /// It is a protection that cannot be put into force, for this reason.
    case refused(String)
}
