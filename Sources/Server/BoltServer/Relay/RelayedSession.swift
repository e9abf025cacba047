internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Security

/// What a client has settled with the member that it is connected to. The holder of its database goes on from there.
///
/// It has no password. The holder asks its own users what the login is worth, for each request.
struct RelayedSession {
    let version: BoltVersion
    let usesUTC: Bool
    let user: String
    let userAgent: String
    /// nil while authentication is off.
    let login: Login?
    let notifications: NotificationFilter
    /// Set for a web page that may only read.
    let foreignOrigin: String?
}

extension RelayedSession {
    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(version.major)
        writer.write(version.minor)
        writer.write(usesUTC)
        writer.write(string: user)
        writer.write(string: userAgent)
        writer.write(optional: login) { writer, login in
            writer.write(string: login.name)
            writer.write(optional: login.voucher) { writer, voucher in
                writer.write(voucher.source == .directory)
                writer.write(strings: voucher.roleNames.sorted())
                writer.write(voucher.expiresAt)
            }
            guard login.voucher == nil else { return }
            writer.write(login.passwordID)
            writer.write(optional: login.token) { writer, token in
                writer.write(UInt32(token.digest.count))
                writer.write(raw: token.digest)
                writer.write(token.expiresAt)
            }
        }
        writer.write(optional: notifications.minimumSeverity) { $0.write(string: $1) }
        writer.write(optional: notifications.disabledCategories) { $0.write(strings: $1) }
        writer.write(login?.voucher?.isForAccount ?? false)
        writer.write(optional: foreignOrigin) { $0.write(string: $1) }
        return writer.bytes
    }

    init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        version = BoltVersion(try reader.read(), try reader.read())
        usesUTC = try reader.readBool()
        user = try reader.readString()
        userAgent = try reader.readString()
        var login = try reader.readBool() ? try Self.login(&reader) : nil
        let minimumSeverity = try reader.readBool() ? try reader.readString() : nil
        let categories = try reader.readBool() ? try Self.strings(&reader) : nil
        notifications = NotificationFilter(minimumSeverity: minimumSeverity, disabledCategories: categories)
        // Releases before 0.5.0 end here.
        let isForAccount = reader.isAtEnd ? false : try reader.readBool()
        if isForAccount, let name = login?.name, let voucher = login?.voucher {
            login = Login(
                name: name,
                voucher: Voucher(voucher.source, roleNames: [], expiresAt: voucher.expiresAt, isForAccount: true))
        }
        self.login = login
        let hasOrigin = reader.isAtEnd ? false : try reader.readBool()
        foreignOrigin = hasOrigin ? try reader.readString() : nil
    }

    private static func login(_ reader: inout ByteReader) throws(MalformedBytes) -> Login {
        let name = try reader.readString()
        if try reader.readBool() {
            let source: Voucher.Source = try reader.readBool() ? .directory : .identityProvider
            let roleNames = Set(try strings(&reader))
            return Login(name: name, voucher: Voucher(source, roleNames: roleNames, expiresAt: try reader.read()))
        }
        let passwordID: UInt64 = try reader.read()
        guard try reader.readBool() else { return Login(name: name, passwordID: passwordID, token: nil) }
        let digest = Array(try reader.readRaw(try reader.readCount(minimumByteCountOfElement: 1)))
        return Login(
            name: name, passwordID: passwordID, token: AccessToken(digest: digest, expiresAt: try reader.read()))
    }

    private static func strings(_ reader: inout ByteReader) throws(MalformedBytes) -> [String] {
        var strings: [String] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 1)) { strings.append(try reader.readString()) }
        return strings
    }
}

extension ByteWriter {
    fileprivate mutating func write(strings: [String]) {
        write(UInt32(strings.count))
        for string in strings { write(string: string) }
    }

    fileprivate mutating func write<Content>(optional content: Content?, _ body: (inout ByteWriter, Content) -> Void) {
        write(content != nil)
        if let content { body(&self, content) }
    }
}
