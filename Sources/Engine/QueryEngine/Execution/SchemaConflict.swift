internal import GraphModel

/// Why an index or constraint cannot be created. Each case holds the name of the rule that is in the way, if its message has it.
enum SchemaConflict {
    case equivalentIndex(String)
    case equivalentConstraint(String)
    case indexNamed(String)
    case constraintNamed(String)
    case indexOnProperties
    case constraintOnProperties

    var code: ErrorCode {
        switch self {
        case .equivalentIndex, .equivalentConstraint: .schemaRuleExists
        case .indexNamed: .indexNameExists
        case .constraintNamed: .constraintNameExists
        case .indexOnProperties: .indexExists
        case .constraintOnProperties: .constraintExists
        }
    }

    /// The words with which Neo4j begins the message. Programs look for them to decide whether they can go on.
    var opening: String {
        switch self {
        case .equivalentIndex(let name): "An equivalent index already exists, '\(name)'. "
        case .equivalentConstraint(let name): "An equivalent constraint already exists, '\(name)'. "
        case .indexNamed(let name): "There already exists an index called '\(name)'. "
        case .constraintNamed(let name): "There already exists a constraint called '\(name)'. "
        case .indexOnProperties: "There already exists an index on these properties. "
        // The store's own message begins as Neo4j's.
        case .constraintOnProperties: ""
        }
    }
}
