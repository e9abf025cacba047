internal import GraphModel

/// Counts and limits the memory of one run of a script. At the end it empties all containers. So those that contain
/// each other are freed too.
final class Memory {
    private struct Slot { weak var held: Held? }
    private var slots: [Slot] = []
    private var freeSlots: [Int] = []
    private var buried: [[Item]] = []
    private var buriedObjects: [AnyObject] = []
    private var isBurying = false
    private(set) var byteCount = 0
    private let byteCountMaximum: Int
    private var meter: MemoryMeter

    /// - Parameter byteCountMaximum: the most memory, in bytes; 0 for no limit.
    init(byteCountMaximum: Int, in budget: MemoryBudget) {
        self.byteCountMaximum = byteCountMaximum > 0 ? byteCountMaximum : .max
        meter = MemoryMeter(.queries, in: budget)
    }

    /// Counts more memory, in bytes. Throws `.queryMemory` when that is too much.
    func take(_ count: Int) throws(GraphError) {
        byteCount += count
        if byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the script needs more memory than one may hold, \(byteCountMaximum) bytes: collect less, or in parts")
        }
        try meter.resize(to: byteCount)
    }

    func give(_ count: Int) { byteCount -= count }

    fileprivate func enter(_ held: Held) -> Int {
        if let slot = freeSlots.popLast() {
            slots[slot].held = held
            return slot
        }
        slots.append(Slot(held: held))
        return slots.count - 1
    }

    fileprivate func leave(_ slot: Int, _ count: Int) {
        freeSlots.append(slot)
        give(count)
    }

    /// Frees the items of a container later, one container after the other. Recursion might go too deep, because
    /// containers may be nested to any depth.
    ///
    /// The items are taken from the caller, which would otherwise have the last reference to them.
    func bury(_ items: inout [Item]) {
        if items.isEmpty { return }
        buried.append(items)
        items = []
        dig()
    }

    /// The same for a single object.
    func bury<Object: AnyObject>(_ object: inout Object?) {
        if let object { buriedObjects.append(object) }
        object = nil
        dig()
    }

    private func dig() {
        if isBurying { return }
        isBurying = true
        while !buried.isEmpty || !buriedObjects.isEmpty {
            while let next = buried.popLast() { withExtendedLifetime(next) {} }
            while let next = buriedObjects.popLast() { withExtendedLifetime(next) {} }
        }
        isBurying = false
    }

    /// Empties all containers that still exist.
    func clear() {
        let all = slots.compactMap(\.held)
        for held in all { held.clear() }
    }
}

/// A container that may contain itself, also by way of others. ``Memory`` empties it at the end.
class Held {
    let memory: Memory
    private var slot = 0
    private var byteCount = 0

    init(_ memory: Memory) {
        self.memory = memory
        slot = memory.enter(self)
    }

    deinit { memory.leave(slot, byteCount) }

    final func grow(_ count: Int) throws(GraphError) {
        byteCount += count
        try memory.take(count)
    }

    final func shrink(_ count: Int) {
        byteCount -= count
        memory.give(count)
    }

    func clear() {}
}

/// The variables of a script, or of a function or closure while it runs.
final class Environment: Held {
    private var variables: [(name: String, value: Item)] = []
    private let parent: Environment?

    init(_ memory: Memory, in parent: Environment?) throws(GraphError) {
        self.parent = parent
        super.init(memory)
        try grow(128)
    }

    deinit {
        var values = variables.map(\.value)
        variables = []
        memory.bury(&values)
    }

    override func clear() { variables = [] }

    func declare(_ name: String, _ value: Item) throws(GraphError) {
        if let index = variables.firstIndex(where: { codeUnitsEqual($0.name, name) }) {
            try replace(index, value)
        } else {
            try grow(32 + value.byteCount)
            variables.append((name, value))
        }
    }

    private func replace(_ index: Int, _ value: Item) throws(GraphError) {
        let change = value.byteCount - variables[index].value.byteCount
        if change > 0 { try grow(change) } else { shrink(-change) }
        variables[index].value = value
    }

    func value(_ name: String) -> Item? {
        var environment: Environment? = self
        while let current = environment {
            for variable in current.variables where codeUnitsEqual(variable.name, name) { return variable.value }
            environment = current.parent
        }
        return nil
    }

    /// Changes a variable, here or in an environment around this one. Returns false when there is none of this name.
    func assign(_ name: String, _ value: Item) throws(GraphError) -> Bool {
        var environment: Environment? = self
        while let current = environment {
            if let index = current.variables.firstIndex(where: { codeUnitsEqual($0.name, name) }) {
                try current.replace(index, value)
                return true
            }
            environment = current.parent
        }
        return false
    }
}
