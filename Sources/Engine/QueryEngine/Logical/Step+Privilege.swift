internal import ProcedureAPI
internal import Cypher
internal import Security

extension Step {
    /// What a client needs to run the step. A new step has to say it here.
    var privilege: Privilege {
        switch self {
        case .allNodes, .nodesByLabel, .nodesByID, .allRelationships, .relationshipsByType, .relationshipsByID,
            .indexSeek, .join, .hashJoin, .dependentJoin, .countMatches, .expand, .distinctWalk, .endpoints, .entity,
            .path, .count,
            .shortestPath, .repetition,
            .pathSelection, .startIndex:
            return .read
        // These only work with the values of their rows.
        case .filter, .unwind, .unwindRange, .project, .aggregate, .distinct, .sort, .groupLeaders, .skip, .limit,
            .eager, .tally, .numberRows, .firstOfEach, .sortEach:
            return .anyUser
        case .create, .update, .delete, .createUnique, .merge: return .write
        case .optional(let inner, _, _), .apply(let inner, _, _, _), .aggregateEach(let inner, _, _),
            .forEach(_, _, let inner):
            return inner.privilege
        case .inTransactions(let part): return part.steps.privilege
        case .union(let branches, _): return branches.map(\.steps.privilege).max() ?? .anyUser
        case .call(let call): return call.procedure.privilege
        case .schema: return .changeSchema
        case .accounts(let action, _): return action.privilege
        }
    }

    var isGraphClause: Bool { if case .call = self { false } else { privilege > .anyUser } }
}

extension AccountCommand.Action {
    fileprivate var privilege: Privilege {
        switch self {
        case .changeOwnPassword: .ownPassword
        case .create, .alter, .drop, .grant, .revoke: .manageUsers
        }
    }
}

extension [Step] {
    /// What a client needs to run all steps.
    var privilege: Privilege { map(\.privilege).max() ?? .anyUser }
}
