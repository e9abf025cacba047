package import FileSystem
internal import GraphModel
internal import Security

/// The encoding of users, in the log and in manifests: see `docs/internals/formats/manifest.md`.
extension Account {
    private static let mustChangePasswordFlag: UInt8 = 1
    private static let isSuspendedFlag: UInt8 = 2
    private static let hasHomeFlag: UInt8 = 4
    private static let hasCustomRolesFlag: UInt8 = 8

    func encode(into writer: inout ByteWriter) {
        writer.write(string: name)
        writer.write(string: password.text)
        writer.write(passwordID)
        var flags: UInt8 = 0
        if mustChangePassword { flags |= Self.mustChangePasswordFlag }
        if isSuspended { flags |= Self.isSuspendedFlag }
        if home != nil { flags |= Self.hasHomeFlag }
        if !customRoles.isEmpty { flags |= Self.hasCustomRolesFlag }
        writer.write(flags)
        writer.write(roles.reduce(UInt8(0)) { $0 | 1 << $1.rawValue })
        writer.write(UInt32(tokens.count))
        for token in tokens {
            writer.write(token.expiresAt)
            writer.write(data: token.digest)
        }
        if let home { writer.write(string: home) }
        if customRoles.isEmpty { return }
        writer.write(UInt32(customRoles.count))
        for name in customRoles.sorted() { writer.write(string: name) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let name = try reader.readString()
        let start = reader.offset
        guard let password = PasswordHash(try reader.readString()) else {
            throw MalformedBytes(offset: start, detail: "the password of a user is no hash that is known here")
        }
        let passwordID: UInt64 = try reader.read()
        let flags: UInt8 = try reader.read()
        let mask: UInt8 = try reader.read()
        let roles = Set(Role.allCases.filter { mask & 1 << $0.rawValue != 0 })
        guard flags <= Self.mustChangePasswordFlag | Self.isSuspendedFlag | Self.hasHomeFlag | Self.hasCustomRolesFlag,
            roles.reduce(UInt8(0), { $0 | 1 << $1.rawValue }) == mask
        else {
            throw MalformedBytes(offset: reader.offset - 2, detail: "a user has flags or roles that are not known here")
        }
        var tokens: [AccessToken] = []
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 12)) {
            let expiresAt: Int64 = try reader.read()
            tokens.append(AccessToken(digest: try reader.readData(), expiresAt: expiresAt))
        }
        self.init(
            stored: name, password: password, passwordID: passwordID,
            mustChangePassword: flags & Self.mustChangePasswordFlag != 0,
            isSuspended: flags & Self.isSuspendedFlag != 0, roles: roles, tokens: tokens)
        if flags & Self.hasHomeFlag != 0 { home = try reader.readString() }
        if flags & Self.hasCustomRolesFlag == 0 { return }
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
            customRoles.insert(try reader.readString())
        }
    }
}

extension Accounts {
    /// For another member.
    package func encodeWithRoles(into writer: inout ByteWriter) {
        encode(into: &writer)
        roles.encode(into: &writer)
    }

    package init(withRoles reader: inout ByteReader) throws(MalformedBytes) {
        try self.init(&reader)
        roles = try CustomRoles(&reader)
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(count))
        for account in all { account.encode(into: &writer) }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init()
        var last: String?
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 22)) {
            let account = try Account(&reader)
            guard last.map({ $0 < account.name }) ?? true else {
                throw MalformedBytes(offset: reader.offset, detail: "user \"\(account.name)\" is out of order")
            }
            last = account.name
            set(account)
        }
    }
}
