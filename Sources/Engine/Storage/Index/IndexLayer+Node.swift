internal import CMartlet
internal import Synchronization

extension IndexLayer {
    /// An entry of the skip list, as an address in the layer's memory. Valid as long as the layer exists.
    ///
    /// Its links lie before the address, the lowest level last. Its fields and its key follow. So a search mostly finds the
    /// link and the beginning of the key in one cache line.
    struct Node: Equatable {
        private struct Fields: ~Copyable {
            /// The stamp of its only change, or the address of the newest ``Change``.
            let history: Atomic<UInt64>
            let id: UInt64
            /// The next older entry whose key has the same hash; 0 at the end.
            let sameHash: UInt
            let keyByteCount: UInt32
        }
        private struct Change {
            let stamp: UInt64
            /// As ``Fields/history``.
            let older: UInt64
        }
        private let address: UnsafeMutableRawPointer

        private static var linkByteCount: Int { MemoryLayout<UInt>.stride }
        private static var keyOffset: Int { MemoryLayout<Fields>.size }

        /// One transaction's change to an entry, in a word. It is odd, unlike an address.
        static func stamp(_ isPresent: Bool, _ transaction: UInt64) -> UInt64 {
            transaction << 2 | (isPresent ? presentBit : 0) | 1
        }

        private static var presentBit: UInt64 { 2 }

        init?(_ bits: UInt) {
            guard let address = UnsafeMutableRawPointer(bitPattern: bits) else { return nil }
            self.address = address
        }
        private init(address: UnsafeMutableRawPointer) { self.address = address }

        static func make(
            in memory: inout Arena, _ key: UnsafeRawBufferPointer, id: UInt64, stamp: UInt64, height: Int,
            sameHash: UInt
        ) -> Node {
            let links = memory.allocate(byteCount: height * linkByteCount + keyOffset + max(key.count, 8))
            let atomics = links.bindMemory(to: Atomic<UInt>.self, capacity: height)
            for level in 0..<height { (atomics + level).initialize(to: Atomic(0)) }
            let address = links + height * linkByteCount
            address.bindMemory(to: Fields.self, capacity: 1).initialize(
                to: Fields(history: Atomic(stamp), id: id, sameHash: sameHash, keyByteCount: UInt32(key.count)))
            // A short key is filled up with zeros, so that its first word is its head.
            address.storeBytes(of: 0, toByteOffset: keyOffset, as: UInt64.self)
            if let source = key.baseAddress { (address + keyOffset).copyMemory(from: source, byteCount: key.count) }
            return Node(address: address)
        }

        var bits: UInt { UInt(bitPattern: address) }
        private var fields: UnsafeMutablePointer<Fields> { address.assumingMemoryBound(to: Fields.self) }
        private func link(_ level: Int) -> UnsafeMutablePointer<Atomic<UInt>> {
            (address - (level &+ 1) &* Self.linkByteCount).assumingMemoryBound(to: Atomic<UInt>.self)
        }

        var id: UInt64 { fields.pointee.id }
        var sameHash: Node? { Node(fields.pointee.sameHash) }
        var key: UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(start: address + Self.keyOffset, count: Int(fields.pointee.keyByteCount))
        }
        var next: Node? { next(0) }
        func next(_ level: Int) -> Node? { Node(link(level).pointee.load(ordering: .acquiring)) }
        func setNext(_ node: Node?, _ level: Int) { link(level).pointee.store(node?.bits ?? 0, ordering: .releasing) }

        /// Starts loading its lowest links and the beginning of its key.
        @inline(__always)
        func prefetch() {
            martlet_prefetch(link(0))
            martlet_prefetch(address + Self.keyOffset)
        }

        /// Compares this entry with (key, id): -1 when it comes before, 0 when it is equal, 1 when it comes after.
        @inline(__always)
        func order(_ key: UnsafeRawBufferPointer, _ keyHead: UInt64, _ id: UInt64) -> Int {
            let mine = UInt64(bigEndian: address.loadUnaligned(fromByteOffset: Self.keyOffset, as: UInt64.self))
            if mine != keyHead { return mine < keyHead ? -1 : 1 }
            return IndexKey.order(self.key, self.id, key, id)
        }

        /// Whether the index has this entry in a snapshot as of `transaction`. nil when this layer had not changed the
        /// entry by then.
        func isPresent(at transaction: UInt64) -> Bool? {
            var history = fields.pointee.history.load(ordering: .acquiring)
            while history.isMultiple(of: 2), let change = UnsafePointer<Change>(bitPattern: UInt(history)) {
                history = change.pointee.stamp >> 2 <= transaction ? change.pointee.stamp : change.pointee.older
            }
            return history >> 2 <= transaction ? history & Self.presentBit != 0 : nil
        }

        /// Adds a further change. Returns whether the entry was present before.
        func add(_ stamp: UInt64, in memory: inout Arena) -> Bool? {
            let before = isPresent(at: .max)
            let change = memory.make(Change(stamp: stamp, older: fields.pointee.history.load(ordering: .relaxed)))
            fields.pointee.history.store(UInt64(UInt(bitPattern: change)), ordering: .releasing)
            return before
        }
    }
}
