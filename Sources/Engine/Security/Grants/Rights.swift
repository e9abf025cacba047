internal import GraphModel

/// What the privileges of all of a user's roles come to in one database. An action is allowed where one grants it and none
/// denies it.
package final class Rights: Sendable, Equatable {
    private let grants: [Grant]
    /// Whether nothing of the graph is hidden.
    package let readsAll: Bool
    /// Whether every node and relationship may be changed in every way.
    package let writesAll: Bool
    /// See ``AccessPolicy/writesNeedEveryLabel``.
    package let needsEveryLabel: Bool

    /// - Parameter grants: those that hold in the database.
    package init(_ grants: [Grant], needsEveryLabel: Bool = false) {
        self.needsEveryLabel = needsEveryLabel
        let hasAccess = Self.allows(.access, by: grants)
        // Without ACCESS, the privileges on the graph count for nothing.
        self.grants = hasAccess ? grants : grants.filter { $0.action.level != .graph }
        readsAll = hasAccess && Self.readingActions.allSatisfy { Self.allows($0, by: grants) }
        writesAll = hasAccess && Self.writingActions.allSatisfy { Self.allows($0, by: grants) }
    }

    private static let readingActions: [Action] = [.traverse, .read]
    private static let writingActions: [Action] = [.create, .delete, .setLabel, .removeLabel, .setProperty]
    private static let namingActions: [Action] = [.createLabel, .createType, .createPropertyName]
    private static let schemaActions: [Action] = [.createIndex, .dropIndex, .createConstraint, .dropConstraint]

    package static func == (left: Rights, right: Rights) -> Bool { left === right || left.grants == right.grants }

    /// Those that decide what the user sees of the graph.
    package var readingGrants: [Grant] { grants.filter { Self.readingActions.contains(where: $0.concerns) } }

    // MARK: Actions

    /// Whether the action is allowed for everything that it can be done to.
    package func allows(_ action: Action) -> Bool { Self.allows(action, by: grants) }

    private static func allows(_ action: Action, by grants: [Grant]) -> Bool {
        !grants.contains { $0.isDenial && $0.concerns(action) }
            && Grant.Element.allCases.allSatisfy { element in
                grants.contains { $0.concerns(action, on: element) && $0.isBlanket(for: action) }
            }
    }

    /// Whether the action is allowed for a user, or for the name of a procedure, function or setting.
    package func allows(_ action: Action, for name: String) -> Bool {
        let fitting = grants.filter { grant in
            guard grant.concerns(action) else { return false }
            guard let wanted = grant.name else { return true }
            guard action.takesPatterns else { return codeUnitsEqual(wanted, name) }
            return Glob(wanted.lowercased(), joker: "?").matches(name.lowercased())
        }
        return !fitting.isEmpty && !fitting.contains(where: \.isDenial)
    }

    /// Whether the action may be allowed for anything at all.
    package func allowsSome(_ action: Action) -> Bool {
        Grant.Element.allCases.contains { element in
            let fitting = grants(for: action, on: element)
            return fitting.contains { !$0.isDenial } && !fitting.contains { $0.isDenial && $0.isBlanket(for: action) }
        }
    }

    /// The privileges that decide about an action on the graph, both grants and denials.
    package func grants(for action: Action, on element: Grant.Element) -> [Grant] {
        grants.filter { $0.concerns(action, on: element) }
    }

    // MARK: Needs

    /// What the user lacks, in the words of a command; nil if the need is met.
    func lack(of need: Need) -> String? {
        switch need {
        case .action(let action): allows(action) ? nil : action.words
        case .someOf(let action): allowsSome(action) ? nil : action.words
        case .procedure(let name): allows(.executeProcedure, for: name) ? nil : "EXECUTE PROCEDURE \(name)"
        case .function(let name): allows(.executeFunction, for: name) ? nil : "EXECUTE FUNCTION \(name)"
        case .impersonation(let name):
            allows(.impersonate, for: name) ? nil : "IMPERSONATE (\(name.prefix(Account.nameByteCountMaximum)))"
        case .part(let privilege): lack(ofAnyPartOf: privilege)
        case .whole(let privilege): lack(ofWhole: privilege)
        }
    }

    private func lack(ofAnyPartOf privilege: Privilege) -> String? {
        func lack(ofAnyOf actions: [Action], _ words: String) -> String? {
            self.lack(of: .action(.access)) ?? (actions.contains(where: allowsSome) ? nil : words)
        }
        switch privilege {
        case .anybody, .ownPassword, .anyUser, .manageUsers: return self.lack(ofWhole: privilege)
        case .read: return self.lack(of: .action(.access))
        case .write: return lack(ofAnyOf: Self.writingActions + Self.namingActions, "WRITE, or a part of it")
        case .createNames: return lack(ofAnyOf: Self.namingActions, "NAME MANAGEMENT")
        case .changeSchema: return lack(ofAnyOf: Self.schemaActions, "INDEX MANAGEMENT or CONSTRAINT MANAGEMENT")
        case .operate: return self.lack(of: .action(.executeAdminProcedures))
        }
    }

    private func lack(ofWhole privilege: Privilege) -> String? {
        func lack(ofAllOf actions: [Action]) -> String? { actions.first { !allows($0) }?.words }
        switch privilege {
        case .anybody, .ownPassword, .anyUser: return nil
        case .read: return lack(ofAllOf: [.access]) ?? (readsAll ? nil : "MATCH {*} on the whole graph")
        case .write: return self.lack(ofWhole: .read) ?? (writesAll ? nil : "WRITE on the whole graph")
        case .createNames: return self.lack(ofWhole: .write) ?? lack(ofAllOf: Self.namingActions)
        case .changeSchema: return self.lack(ofWhole: .read) ?? lack(ofAllOf: Self.schemaActions)
        case .operate: return lack(ofAllOf: [.serverManagement])
        case .manageUsers: return lack(ofAllOf: [.userManagement, .roleManagement, .privilegeManagement])
        }
    }
}

/// One thing that a request asks of a user who has ``Rights``.
package enum Need: Sendable, Hashable {
    case action(Action)
    /// The action for anything at all. The request then leaves out what is not allowed.
    case someOf(Action)
    /// To execute it.
    case procedure(String)
    case function(String)
    /// To act as this user.
    case impersonation(String)
    /// Any part of it, for work that reads the filtered graph and whose changes are checked one by one.
    case part(Privilege)
    /// All of it, for work that knows no filter.
    case whole(Privilege)
}
