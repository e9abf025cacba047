/// A statement that changes users or gives them roles.
public struct AccountCommand: Sendable {
    /// The place of a name or a password in ``texts``.
    public typealias Text = Int

    /// What a user is to have; nil leaves it as it is.
    public struct Settings: Sendable {
        public var password: Text?
        /// Whether the password is a hash that was made before.
        public var isEncrypted = false
        public var mustChangePassword: Bool?
        public var isSuspended: Bool?
        package var name: Text?
        package var home: Text?
        package var removesHome: Bool = false
    }

    public enum Action: Sendable {
        case create(Text, Settings, ifNotExists: Bool, replaces: Bool)
        case alter(Text, Settings, ifExists: Bool)
        case drop(Text, ifExists: Bool)
        case changeOwnPassword(from: Text, to: Text)
        case grant(roles: [Text], users: [Text])
        case revoke(roles: [Text], users: [Text])
    }

    public let action: Action
    /// Strings and parameters of the query.
    public let texts: [Expression]
}
