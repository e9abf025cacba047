import Replication

/// Pending events in order of time, then of being scheduled.
package struct EventQueue<Event> {
    package struct Entry {
        package let at: UInt64
        package let event: Event
    }

    /// An entry of the heap. It holds no reference, so comparing and moving it is cheap.
    private struct Key {
        let at: UInt64
        let sequence: UInt64
        let slot: Int
    }

    private var heap: [Key] = []
    private var slots: [Event?] = []
    private var freeSlots: [Int] = []
    private var sequence: UInt64 = 0

    package init() {}

    var isEmpty: Bool { heap.isEmpty }
    package var nextAt: UInt64? { heap.first?.at }

    package mutating func schedule(_ event: Event, at time: UInt64) {
        sequence += 1
        let slot = freeSlots.popLast() ?? slots.count
        if slot == slots.count { slots.append(event) } else { slots[slot] = event }
        heap.append(Key(at: time, sequence: sequence, slot: slot))
        var child = heap.count - 1
        while child > 0 {
            let parent = (child - 1) / 2
            guard Self.precedes(heap[child], heap[parent]) else { break }
            heap.swapAt(child, parent)
            child = parent
        }
    }

    package mutating func next() -> Entry? {
        guard let first = heap.first, let event = slots[first.slot].take() else { return nil }
        freeSlots.append(first.slot)
        removeFirstKey()
        return Entry(at: first.at, event: event)
    }

    private mutating func removeFirstKey() {
        let last = heap.removeLast()
        if heap.isEmpty { return }
        heap[0] = last
        var parent = 0
        while true {
            var least = parent
            for child in 2 * parent + 1...2 * parent + 2
            where child < heap.count && Self.precedes(heap[child], heap[least]) {
                least = child
            }
            if least == parent { return }
            heap.swapAt(parent, least)
            parent = least
        }
    }

    private static func precedes(_ a: Key, _ b: Key) -> Bool { (a.at, a.sequence) < (b.at, b.sequence) }
}

/// Something that happens at one place of the simulated world. `incarnation` voids events of a process that is gone.
enum SimulationEvent {
    case deliver([UInt8], to: String, from: Int)
    case tick(node: Int, incarnation: Int)
    /// The member sends its presence, and looks after a database at rest.
    case beat(node: Int, incarnation: Int)
    case watchdog(node: Int, incarnation: Int)
    case diskSynced(node: Int, incarnation: Int)
    case coordinatorSynced(CoordinatorEngine.Write, node: Int, incarnation: Int)
    case linkDown(node: Int, peerAddress: String)
    case connectionRefused(node: Int, peerAddress: String)
    case start(node: Int)
    case loseCoordinatorState(node: Int)
    /// A supervisor starts it again.
    case processEnds(node: Int, incarnation: Int)
    case operatorRestarts(node: Int, incarnation: Int)
    case resume(node: Int)
    case copyStore(node: Int, incarnation: Int, from: Int, setAside: Bool)
    case client(Int)
    /// The members look at the catalog.
    case catalogStep
    case command
    case accountWatch(node: Int, incarnation: Int)
    case revocation
    case fault
    case heal(FaultKind, Int)
}
