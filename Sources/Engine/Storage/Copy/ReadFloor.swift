package import GraphModel
internal import Synchronization

/// Keeps reads monotonic when a store is replaced by a copy: the position that the copy must reach before it is read.
///
/// An entry of a later epoch also does, because all that earlier epochs have committed comes before it.
package final class ReadFloor: Sendable {
    private let isSet = Atomic(false)
    private let position = Mutex(LogPosition.zero)

    package func set(_ floor: LogPosition) {
        position.withLock { $0 = floor }
        isSet.store(true, ordering: .releasing)
    }

    /// Takes no lock once the floor has been reached.
    func isAbove(_ applied: @autoclosure () -> LogPosition) -> Bool {
        guard isSet.load(ordering: .acquiring) else { return false }
        let (floor, applied) = (position.withLock { $0 }, applied())
        if applied.epoch <= floor.epoch, applied.transactionID < floor.transactionID { return true }
        isSet.store(false, ordering: .releasing)
        return false
    }
}
