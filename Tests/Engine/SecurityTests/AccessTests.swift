import GraphModel
import Security
import Testing

/// Who may do what: the whole table.
@Suite struct AccessTests {
    static let hash = PasswordHash(
        .standard, salt: [UInt8](repeating: 1, count: 16), key: [UInt8](repeating: 2, count: 32))

    static func account(_ name: String, _ roles: Set<Role> = [], mustChange: Bool = false) throws -> Account {
        try Account(name, password: hash, mustChangePassword: mustChange, roles: roles)
    }

    private static func allowed(_ access: Access) -> [Privilege] { Privilege.allCases.filter(access.allows) }

    @Test func everyRoleHasItsPrivileges() throws {
        let withoutRole: [Privilege] = [.anybody, .ownPassword, .anyUser]
        #expect(Self.allowed(Access(of: try Self.account("a"))) == withoutRole)
        let expected: [(Role, [Privilege])] = [
            (.reader, withoutRole + [.read]), (.editor, withoutRole + [.read, .write]),
            (.publisher, withoutRole + [.read, .write, .createNames]),
            (.architect, withoutRole + [.read, .write, .createNames, .changeSchema]), (.admin, Privilege.allCases),
        ]
        #expect(expected.map(\.0) == Role.allCases)
        for (role, privileges) in expected {
            #expect(Self.allowed(Access(of: try Self.account("a", [role]))) == privileges, "\(role)")
        }
    }

    @Test func theHighestRoleCounts() throws {
        #expect(Access(of: try Self.account("a", [.reader, .architect])).allows(.changeSchema))
    }

    @Test func whoHasNotLoggedOnMayDoWhatAnybodyMay() {
        #expect(Self.allowed(.nobody) == [.anybody])
        #expect(Self.allowed(.unrestricted) == Privilege.allCases)
    }

    @Test func anExpiredPasswordCanOnlyBeChanged() throws {
        let access = Access(of: try Self.account("a", [.admin], mustChange: true))
        #expect(Self.allowed(access) == [.anybody, .ownPassword])
        #expect { try access.require(.read, at: .route) } throws: { ($0 as? GraphError)?.code == .credentialsExpired }
    }

    @Test func aSuspendedUserIsNobody() throws {
        var account = try Self.account("a", [.admin])
        account.isSuspended = true
        #expect(Self.allowed(Access(of: account)) == [.anybody])
    }

    @Test func refusalsHaveTheirCodes() throws {
        #expect { try Access.nobody.require(.read, at: .route) } throws: { ($0 as? GraphError)?.code == .unauthorized }
        let reader = Access(of: try Self.account("eve", [.reader]))
        #expect { try reader.require(.write, at: .route) } throws: { error in
            guard let error = error as? GraphError else { return false }
            return error.code == .forbidden && error.message.contains("eve") && error.message.contains("editor")
        }
    }
}
