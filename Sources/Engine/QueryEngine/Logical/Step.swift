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

    struct ShortestPath: Sendable {
        let from: Slot
        let to: Slot
        /// A list of relationships.
        let relationships: Slot
        let direction: Direction
        let types: [String]
        let minimum: Int
        let maximum: Int
        let findsAll: Bool
        /// Conditions that the path must satisfy.
        let tests: PathTests?
    }

    /// Conditions that are tested while a path is searched for. They read the path, or its elements, from places in the
    /// frame.
    struct PathTests: Sendable {
        /// A condition on every node, or on every relationship, of the path.
        struct Element: Sendable {
            let local: Int
            let isNode: Bool
            let test: CompiledPredicate
        }
        /// A condition on the whole path.
        struct Whole: Sendable {
            /// nil when the path has no name.
            let path: Int?
            let relationships: Int
            let test: CompiledPredicate
        }
        var elements: [Element] = []
        var whole: [Whole] = []

        var slots: Set<Slot> {
            (elements.map(\.test) + whole.map(\.test)).reduce(into: []) { $0.formUnion($1.slots) }
        }
        var isRepeatable: Bool { !(elements.map(\.test) + whole.map(\.test)).contains(where: \.isRandom) }
        var text: String { (elements.map(\.test.text) + whole.map(\.test.text)).joined(separator: ", ") }
    }

    /// Finds nodes with a label, or relationships of a type, by the values of an index's keys.
    struct IndexSeek: Sendable {
        struct Bound: Sendable {
            let value: Compiled
            let isIncluded: Bool
        }
        /// The condition on the key after the leading ones.
        indirect enum Probe: Sendable {
            /// None: `leading` has the values of all keys.
            case equal
            case list(Compiled)
            case range(Bound?, Bound?)
            case prefix(Compiled)
            case search(IndexSearch, [Compiled])
        }
        let slot: Slot
        /// The label or type.
        let name: String
        let keys: [String]
        /// The values of the first keys.
        let leading: [Compiled]
        let probe: Probe
        /// The conditions that the seek guarantees. They are tested when the index has been dropped. They are also
        /// tested for values that the index treats as equal but a query does not.
        let test: CompiledPredicate?
        /// For each row that it gets.
        let estimatedRowCount: Double
        /// With an order, the numbers after SKIP and LIMIT.
        var wantedCounts: [Compiled] = []
        /// The number after SKIP, if the seek may leave out so many rows. With further sort keys it must not part the
        /// entities that share a value.
        var skipped: Compiled?
        /// Set when the first rows in this order of the index may be enough.
        var order: IndexOrder?
        /// The name of the second sort key, if that is a property in the same direction. See ``Frame/areTiesInIndexOrder``.
        var tieKey: Int?
        /// With an order, whether ORDER BY has more keys than that of the index.
        var hasFurtherKeys = false
        /// With an order, the slot into which a projection reads the indexed property of all rows.
        var valueSlot: Slot?
    }

    struct Expansion: Sendable {
        let from: Slot
        let to: Slot
        /// A relationship, or a list of them for a variable length.
        let relationship: Slot
        let direction: Direction
        let types: [String]
        /// Whether `to` is already known.
        let isInto: Bool
        var unique: [UniqueAgainst]
        let length: PatternRelationship.VariableLength?
        /// A constant that a later condition allows as the greatest length.
        var lengthBound: Compiled?
        /// What every hop of a variable length must meet.
        var hopTests: HopTests?
        /// Whether the pattern is followed against the order in which it is written.
        var isReversed = false
        /// For a variable length from 0 or 1 on between two known nodes, whether one path is enough. If its
        /// relationships are read, only their number is, and the path is a shortest one.
        var wantsOnePath = false
        /// Whether it gets each node of the graph once, and may find its rows in any order: see ``TurnedExpandPlan``.
        var goesByStartNodes = false
        /// Earlier relationships of the pattern that their nodes identify well enough, so that they are not in `unique`.
        var used: [UsedRelationship] = []
        /// For a variable length, whether the slot gets the number of the relationships instead of their list.
        var tellsOnlyLength = false
        /// For a short variable length, columns for each relationship and the node behind it, in the order of the pattern.
        var hops: PathColumns?
    }

    /// Expansions one after the other, of which only the distinct nodes at the end are needed.
    struct DistinctWalk: Sendable {
        struct Hop: Sendable {
            let direction: Direction
            let types: [String]
            /// Earlier hops of the same pattern that may use the same relationship. That is not allowed.
            var comparable: [Int]
            /// The index of the first of them, or of this hop if there are none.
            var patternStart: Int
            /// Conditions on the node at the end of the hop.
            var filters: [CompiledPredicate]
            let slot: Slot
            /// Whether the nodes at the end of the hop belong to the result.
            var isReported: Bool
        }
        let from: Slot
        var to: Slot
        var hops: [Hop]
        let reportsStart: Bool
        /// The greatest distance, if the result is all nodes from distance 1 on; nil for other walks.
        let reach: Int?
        /// Whether the walk collects all rows before it begins. Then each node comes only once.
        let gathers: Bool
        /// Whether no other column of the rows is needed later.
        let carriesNothing: Bool
        /// With a `reach`, what every hop must meet. These tests read nothing of the rows.
        var hopTests: HopTests?
        /// For a variable length, the slot that gets the least length of the paths to each node.
        var distance: Slot?
    }

    /// A relationship of the same MATCH, or a list of them, that must not be used again.
    struct UniqueAgainst: Sendable {
        let slot: Slot
        /// When set, both can only be the same relationship if the expansion starts at this node.
        let onlyWhereFromIs: Slot?
        /// When set, both can only be the same relationship if the expansion leads to this node.
        let onlyWhereToIs: Slot?
        /// Its two nodes, or none. Both can only be the same relationship if the expansion connects these.
        var ends: [Slot] = []
    }

    /// Finds the two ends of a relationship that is already known.
    struct Endpoints: Sendable {
        let relationship: Slot
        let from: Slot
        let to: Slot
        let direction: Direction
        let types: [String]
        let isFromBound: Bool
        let isToBound: Bool
        let unique: [Slot]
    }

    struct PathShape: Sendable {
        let nodes: [Slot]
        let relationships: [Slot]
        var columns: PathColumns?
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
