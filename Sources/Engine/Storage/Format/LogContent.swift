internal import GraphModel
internal import Security
internal import Synchronization

/// What a program must know to read a log entry or a write set. Each case includes those before it.
package enum LogContent: Comparable, Sendable {
    /// Every release knows it.
    case graph
    case users
    case capturedChanges
    /// Also VECTOR values.
    case schemaVariants
    /// No entry needs it, but a copy of the store does.
    case segmentFormat3
    /// Full-text indexes whose analyzer is not of version 1.
    case analyzerVersions
    /// The catalog, the roles of stores, and home databases.
    case databases
    /// Custom roles and their privileges. A program that passed over a denial would show what is hidden.
    case roles
    /// Entries of the catalog that have aliases. Also privileges whose rules have dates or times.
    case aliases
    /// Date-times for which ``Temporal/isExtremeInstant`` holds.
    case extremeInstants
    /// A ``Migration``, and passwords that have Neo4j's hash.
    case migration
}

extension Value {
    /// What a program must know to read it in a property.
    var neededContent: LogContent {
        switch self {
        case .temporal(let temporal): return temporal.content.isExtremeInstant ? .extremeInstants : .graph
        case .list(let list):
            if list.coordinateType != nil { return .schemaVariants }
            // All elements of a stored list are of one kind.
            guard case .temporal? = list.elements.first else { return .graph }
            return list.elements.reduce(LogContent.graph) { max($0, $1.neededContent) }
        default: return .graph
        }
    }
}

extension Command {
    var content: LogContent {
        switch self {
        case .setMigration: .migration
        case .setAccount(let account) where account.password.isOfNeo4j: .migration
        case .setDatabase(let entry) where !entry.aliases.isEmpty: .aliases
        case .setRole(_, let grants) where grants.contains(where: \.hasTemporalRule): .aliases
        case .setRole, .dropRole: .roles
        case .setAccount(let account) where !account.customRoles.isEmpty: .roles
        case .setDatabase, .forgetDatabase, .setStoreRole: .databases
        case .setAccount(let account) where account.home != nil: .databases
        case .setAccount, .dropAccount: .users
        case .setCaptureMode, .noteChanges: .capturedChanges
        case .createSchemaRule(let rule) where rule.variant.storedAnalyzerVersion != nil: .analyzerVersions
        case .createSchemaRule(let rule) where rule.variant != .plain: .schemaVariants
        case .createNode(_, _, let properties), .createRelationship(_, _, _, _, let properties):
            properties.reduce(LogContent.graph) { max($0, $1.value.neededContent) }
        case .setNodeProperty(_, _, let value), .setRelationshipProperty(_, _, let value):
            value?.neededContent ?? .graph
        default: .graph
        }
    }
}

extension Store {
    /// What a program must know to be a member with this store.
    package var content: LogContent {
        if state.view.schema.schema.hasMigrationContent { return .migration }
        if Catalog(of: self).hasAliases || accounts.roles.hasTemporalRules { return .aliases }
        if !accounts.roles.stored.isEmpty { return .roles }
        if Catalog(of: self).role != .standard { return .databases }
        if state.view.schema.schema.hasAnalyzerVersions { return .analyzerVersions }
        if state.view.base.manifest.hasFormat3 { return .segmentFormat3 }
        if state.view.schema.schema.hasVariants { return .schemaVariants }
        return state.capture.isOn ? .capturedChanges : accounts.isEmpty ? .graph : .users
    }

    /// Whether there may be a member that cannot read ``LogContent/analyzerVersions``. New full-text indexes get version 1 then.
    package var isHeldToFirstAnalyzers: Bool {
        get { mayLackAnalyzerVersions.load(ordering: .relaxed) }
        set { mayLackAnalyzerVersions.store(newValue, ordering: .relaxed) }
    }
}
