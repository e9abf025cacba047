internal import GraphModel

/// One step of a pipe.
indirect enum Step {
    enum Neighbours {
        /// The vertices at the other end of a vertex's edges.
        case vertices(Direction)
        /// The edges of a vertex.
        case edges(Direction)
        /// The vertices of an edge. `.outgoing` is the one where it starts.
        case ends(Direction)
    }

    /// Passes items on. It exists so that it can be given a name.
    case identity
    case neighbours(Neighbours, labels: [String])
    case property(String)
    case id
    case label
    /// All properties as a map, or only those with these names.
    case properties([String])
    case transform(ClosureItem)
    case filter(ClosureItem)
    case has(key: Item, Comparison, Item, isNegated: Bool)
    case sideEffect(ClosureItem)
    case range(Int64, Int64)
    case dedup(ClosureItem?)
    /// Keeps the items that are in a list, or those that are not.
    case membership(ListItem, isKept: Bool)
    /// Keeps the items that equal the one at a named step, or those that do not.
    case same(name: String, isKept: Bool)
    /// Adds items to a list: all of them before the first one goes on, or one by one.
    case collect(into: ListItem, ClosureItem?, isGreedy: Bool)
    case groupCount(MapItem, key: ClosureItem?, value: ClosureItem?)
    case groupBy(MapItem, key: ClosureItem?, value: ClosureItem?)
    case table(TableItem, names: [String], [ClosureItem])
    case path([ClosureItem])
    case simplePath(isKept: Bool)
    /// Keeps the items from which the steps lead anywhere.
    case back([NamedStep])
    /// Takes the steps only for their effects. The item itself goes on.
    case optional([NamedStep])
    case loop([NamedStep], while: ClosureItem, emit: ClosureItem?)
    case branches([Pipe], isFair: Bool)
    /// Keeps the items from which all of the pipes, or any of them, lead anywhere.
    case tests([Pipe], all: Bool)
    case ifThenElse(ClosureItem, ClosureItem, ClosureItem)
    case gather(ClosureItem?)
    case scatter
    /// The closure gets a pair with `it.a` and `it.b`, or two parameters.
    case order(ClosureItem?)
    case reverse
    /// Waits until all items have passed. Then returns the list, map or table that an earlier step has filled.
    case cap(Item)
    /// Reads all items and returns their number.
    case count

    /// The list, map or table that the step fills; nil for other steps.
    var sideEffect: Item? {
        switch self {
        case .collect(let list, _, _): .list(list)
        case .groupCount(let map, _, _), .groupBy(let map, _, _): .map(map)
        case .table(let table, _, _): .table(table)
        default: nil
        }
    }
}

/// A step with the names that `as` has given it.
struct NamedStep {
    var step: Step
    var names: [String] = []
}

/// An item on the way through a pipe, with the one before it.
final class PathNode {
    let item: Item
    /// The name of the step that the item was at. nil for the nodes that make up the path.
    let name: String?
    private(set) var parent: PathNode?

    init(_ item: Item, name: String? = nil, after parent: PathNode?) {
        (self.item, self.name, self.parent) = (item, name, parent)
    }

    /// The items on the way to here, in order.
    var items: [Item] {
        var items: [Item] = []
        var node: PathNode? = self
        while let current = node {
            if current.name == nil { items.append(current.item) }
            node = current.parent
        }
        return items.reversed()
    }

    /// Frees the nodes one after the other, because a path may have any length.
    deinit {
        var next = parent
        parent = nil
        while isKnownUniquelyReferenced(&next), let node = next {
            next = node.parent
            node.parent = nil
        }
    }
}

/// An item that goes through a pipe, with the way that it came.
struct Traveller {
    var item: Item
    var path: PathNode?
    /// In a loop the number of rounds through the steps, plus one.
    var loops: Int64 = 1

    init(start item: Item) {
        self.item = item
        path = PathNode(item, after: nil)
    }

    /// The traveller at the next item of its way.
    func moved(to item: Item) -> Traveller {
        var moved = self
        moved.item = item
        moved.path = PathNode(item, after: path)
        return moved
    }

    /// Remembers the item under the name of a step.
    mutating func mark(_ name: String) { path = PathNode(item, name: name, after: path) }

    /// The items on the way, in order.
    var items: [Item] { path?.items ?? [] }

    /// The named items on the way, in order. Of several with the same name only the last one is left.
    var named: [(name: String, item: Item)] {
        var found: [(name: String, item: Item)] = []
        var node = path
        while let current = node {
            if let name = current.name, !found.contains(where: { codeUnitsEqual($0.name, name) }) {
                found.append((name, current.item))
            }
            node = current.parent
        }
        return found.reversed()
    }

    /// The last item at a step with this name; nil when there is none.
    func item(named name: String) -> Item? {
        var node = path
        while let current = node {
            if let mark = current.name, codeUnitsEqual(mark, name) { return current.item }
            node = current.parent
        }
        return nil
    }
}
