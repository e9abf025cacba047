internal import ProcedureAPI
internal import Cypher
internal import GraphModel
internal import Storage

/// One step of a logical plan. It says what happens to the rows; variables are already replaced by slots. Each step
/// gets the rows of the one before it. The first step gets a single empty row. ``PhysicalPlanner`` turns steps into
/// operators.
indirect enum Step: Sendable {
    case allNodes(Slot)
    case nodesByLabel(Slot, label: String)
    case nodesByID(Slot, Compiled, IDSeekMode)
    case allRelationships(Slot)
    case relationshipsByType(Slot, type: String)
    case relationshipsByID(Slot, Compiled, IDSeekMode)
    case indexSeek(IndexSeek)
    case join(Join)
    case hashJoin(HashJoin)
    case dependentJoin(DependentJoin)
    case countMatches(MatchCount)
    case expand(Expansion)
    case distinctWalk(DistinctWalk)
    case endpoints(Endpoints)
    /// Turns a column of values into a column of nodes or relationships.
    case entity(from: Slot, to: Slot)
    /// Keeps the rows for which the condition is true. `isLenient` also keeps rows for which it fails with an error; it
    /// is tested again later.
    case filter(CompiledPredicate, isLenient: Bool)
    case path(Slot, PathShape)
    /// Rows for which the inner steps find nothing go on with nulls. `row` is the slot that numbers the rows inside.
    case optional([Step], nulls: [Slot], row: Slot)
    case unwind(Compiled, Slot)
    /// `UNWIND range(..)`, number by number instead of as a list.
    case unwindRange([Compiled], Slot)
    case project([(expression: Compiled, slot: Slot)])
    case aggregate(keys: [(expression: Compiled, slot: Slot)], aggregates: [Aggregate])
    /// Adds to each row the aggregates of what the inner steps find for it. `row` is the slot that numbers the rows inside.
    case aggregateEach([Step], [Aggregate], row: Slot)
    case distinct([Slot])
    /// With a limit it leaves out the rows of SKIP itself.
    case sort([SortKey], skip: Compiled?, limit: Compiled?)
    case groupLeaders(GroupLeaders)
    case tally(Tally)
    /// Gives each row a number of its own, in ascending order.
    case numberRows(Slot)
    /// Keeps the first of the rows that have the same such number.
    case firstOfEach(Slot)
    case sortEach(SortEach)
    case skip(Compiled)
    case limit(Compiled)
    /// Collects all rows before the first one goes on.
    case eager
    case create([Creation])
    case update([Update])
    case delete([Compiled], detach: Bool)
    /// A single row with a number that the store keeps.
    case count(StoredCount, [Slot])
    /// Runs a part of the plan for each row, and passes on a row for each row that it returns. With `isUnit` the part
    /// only makes changes, and the row itself goes on.
    case apply([Step], outputs: [Slot], isUnit: Bool, isSameForAllRows: Bool)
    /// The same in transactions of its own.
    case inTransactions(InTransactions)
    /// The rows of several plans, one after the other, in the same columns.
    case union([Branch], outputs: [Slot])
    case merge(Merge)
    case createUnique(CreateUnique)
    /// Runs updates for each element of a list.
    case forEach(Compiled, element: Slot, [Step])
    case call(ProcedureCallStep)
    case shortestPath(ShortestPath)
    case repetition(Repetition)
    case pathSelection(PathSelection)
    case schema(SchemaCommand, options: Compiled?)
    /// Changes users. The texts are names and passwords.
    case accounts(AccountCommand.Action, texts: [Compiled])
    /// START with a named index, by key and value or by a query.
    case startIndex(Slot, name: String, key: Compiled?, value: Compiled)

    /// Where the ids for finding nodes come from.
    enum IDSeekMode: Sendable {
        /// START: an id or a list of ids. The nodes must exist.
        case start
        /// A condition `id(n) = x`.
        case equal
        /// A condition `id(n) IN x`.
        case list
        /// The same with `elementId(n)`.
        case equalElementID, elementIDList
        /// The same with `n` itself.
        case equalEntity, entityList

        var takesList: Bool { self == .list || self == .elementIDList || self == .entityList }
        var takesEntities: Bool { self == .equalEntity || self == .entityList }
        var takesElementIDs: Bool { self == .equalElementID || self == .elementIDList }
    }

    struct Branch: Sendable {
        let steps: [Step]
        let columns: [Slot]
    }

    /// `CALL { … } IN TRANSACTIONS`.
    struct InTransactions: Sendable {
        let steps: [Step]
        let outputs: [Slot]
        /// The rows of each transaction; nil for the usual number.
        let rowCount: Compiled?
        let onError: TransactionBatches.ErrorHandling
        let retries: Bool
        /// For how long errors that pass are waited out; nil for the usual time.
        let retrySeconds: Compiled?
        /// What became of the row's transaction.
        let status: Slot?
    }

    struct Merge: Sendable {
        /// The steps that search for the pattern, from a row.
        let match: [Step]
        let creations: [Creation]
        let onCreate: [Update]
        let onMatch: [Update]
        /// The slots that the pattern fills.
        let produced: [Slot]
        /// For the slot of each relationship, which of its nodes had a value before.
        let bindings: [Slot: MergeBinding]
        /// The path of the pattern, if the updates read it.
        let path: (slot: Slot, shape: PathShape)?
    }

    /// The pattern of CREATE UNIQUE. Each link is a relationship that is found or created, and so are its nodes.
    struct CreateUnique: Sendable {
        struct Node: Sendable {
            let slot: Slot
            let isBound: Bool
            let name: String
            let labels: [String]
            let properties: PropertySource
        }
        struct Link: Sendable {
            let slot: Slot
            let isBound: Bool
            let type: String
            let direction: Direction
            let from: Int
            let to: Int
            let properties: PropertySource
        }
        let nodes: [Node]
        let links: [Link]
    }

    struct ProcedureCallStep: Sendable {
        let procedure: Procedure
        let arguments: [Compiled]
        /// The numbers of fields, and the slots that get them.
        let outputs: [(field: Int, slot: Slot)]
        /// Whether the procedure has no fields. Then each row goes on as it is.
        let isUnit: Bool
    }

    struct SortKey: Sendable {
        let slot: Slot
        let isDescending: Bool
        let text: String
        /// Whether an index finds the rows in the order of this key: see ``Frame/isInIndexOrder``.
        var isIndexOrder = false
    }

    struct Aggregate: Sendable {
        enum Function: String, Sendable {
            case count, sum, avg, min, max, collect, stdev, stdevp
            case percentileDisc = "percentiledisc"
            case percentileCont = "percentilecont"
            case graphProjection = "gds.graph.project"
        }
        let function: Function
        /// nil for `count(*)`.
        var argument: Compiled?
        /// The slot of the argument, if it is just a variable.
        let argumentSlot: Slot?
        var isDistinct: Bool
        /// Which percentile is wanted, from 0 to 1.
        var parameter: Compiled?
        let slot: Slot
        let text: String
        /// Set when each row has a different node and a property of it is counted.
        var identification: Identification?
        /// For `collect`, the number of its first values that are read; nil for all.
        var keptCount: Int?
        /// For `collect`, whether a later step makes the list: see ``LateList``.
        var isLate = false
    }

    /// A property that may identify nodes. If it does, it has as many distinct values as there are nodes. That is
    /// checked in each execution.
    struct Identification: Sendable {
        /// The name of the property, as a number in the plan's ``References``.
        let key: Int
        /// Labels that all of the nodes have, as numbers there.
        let labels: [Int]
    }

    enum StoredCount: Sendable {
        case nodes(label: String?)
        case relationships(type: String?)
    }

    /// An element that CREATE makes. They are made in order.
    enum Creation: Sendable {
        case node(Slot, labels: [String], properties: PropertySource)
        case relationship(Slot, type: TypeSource, from: Slot, to: Slot, properties: PropertySource)
    }

    enum TypeSource: Sendable {
        case name(String)
        /// Gives a name, or a list with one.
        indirect case computed(Compiled)

        var text: String {
            switch self {
            case .name(let name): name
            case .computed(let type): "$(\(type.text))"
            }
        }
    }

    enum PropertySource: Sendable {
        case none
        case entries([PropertyEntry])
        /// A map. For a list of maps one element is made for each.
        indirect case computed(Compiled)
    }

    enum Update: Sendable {
        case property(Compiled, key: String, value: Compiled)
        /// Several properties of one entity. All values are computed before the first is stored.
        case properties(Compiled, [PendingProperty])
        case removeProperty(Compiled, key: String)
        case all(Compiled, map: Compiled, adds: Bool)
        case labels(Compiled, [String], isRemoval: Bool)
        /// The same with expressions that each give a label, or a list of them.
        case dynamicLabels(Compiled, [String], [Compiled], isRemoval: Bool)
    }
}
