/// Compares the files of a store with their checksums, one at a time, so that damage is found while peers and backups
/// still have the data.
package struct Scrubber: Sendable {
    private final class Entry: @unchecked Sendable {
        // Safety: only the initialiser writes it. It is weak, so that a checkpoint can remove the file.
        weak var file: SegmentFile?

        init(_ file: SegmentFile) { self.file = file }
    }

    private var remaining: [Entry]
    private let damage: StoreDamage

    /// Begins a pass over the files that the store has now. Their order is random, so that passes which a restart cuts
    /// short reach all of them in time.
    package init(_ store: Store) {
        remaining = store.state.view.base.files.map(Entry.init).shuffled()
        damage = store.damage
    }

    /// Verifies a file and returns its size; nil at the end. Damage ends the pass, and becomes ``Store/foundDamage``.
    package mutating func verifyNext() -> Int? {
        while let entry = remaining.popLast() {
            if let file = entry.file { return (try? damage.verify([file])).map { file.byteCount } }
        }
        return nil
    }
}
