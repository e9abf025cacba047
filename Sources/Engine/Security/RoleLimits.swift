package import GraphModel

/// What the users of a role may take of one server. nil is no limit.
package struct RoleLimit: Sendable, Equatable {
    package var queryTimeout: Milliseconds?
    package var queryByteCount: Int?
    /// Of the changes of one transaction.
    package var transactionByteCount: Int?
    /// Of the named graphs of each user in a database.
    package var graphByteCount: Int?
    /// Of all its users together.
    package var transactionCount: Int?

    package init() {}
}

/// The limits of some roles. Of each kind the lowest one holds.
package struct RoleLimits: Sendable, Equatable {
    package let byRole: [String: RoleLimit]

    package init(_ byRole: [String: RoleLimit] = [:]) { self.byRole = byRole }

    package var queryTimeout: Milliseconds? { lowest(\.queryTimeout) }
    package var queryByteCount: Int? { lowest(\.queryByteCount) }
    package var transactionByteCount: Int? { lowest(\.transactionByteCount) }
    package var graphByteCount: Int? { lowest(\.graphByteCount) }

    private func lowest<Amount: Comparable>(_ kind: (RoleLimit) -> Amount?) -> Amount? {
        byRole.values.compactMap(kind).min()
    }

    /// Those that hold for a user; nil if none does. `PUBLIC` does not limit administrators, who have to end an overload.
    package func holding(for roleNames: [String]) -> RoleLimits? {
        let isAdministrator = roleNames.contains(Role.admin.name)
        let holding = byRole.filter { role, _ in
            role == CustomRoles.publicName ? !isAdministrator : roleNames.contains(role)
        }
        return holding.isEmpty ? nil : RoleLimits(holding)
    }
}
