internal import GraphModel
internal import Synchronization

/// A set of relationship types in one word. Types that are 32 apart share a bit, so it may have more than were put in.
struct TypeMask {
    private var bits: UInt32 = 0

    /// The empty set.
    init() {}

    /// - Parameter types: none stands for all, as in an expansion.
    @inline(__always)
    init(_ types: [TokenID]) { bits = types.isEmpty ? .max : types.reduce(0) { $0 | 1 &<< $1 } }

    @inline(__always)
    init(type: TokenID) { bits = 1 &<< type }

    private init(bits: UInt32) { self.bits = bits }

    var isEmpty: Bool { bits == 0 }

    @inline(__always)
    func meets(_ other: TypeMask) -> Bool { bits & other.bits != 0 }

    func union(_ other: TypeMask) -> TypeMask { TypeMask(bits: bits | other.bits) }

    /// Those of its types that an expansion follows.
    @inline(__always)
    func among(_ types: [TokenID]) -> TypeMask { isEmpty ? self : TypeMask(bits: bits & TypeMask(types).bits) }

    /// A mask that one thread adds to, while any number of threads read it. A reader sees the types of all transactions in
    /// its snapshot, because it got that under the lock that published them.
    struct Shared: ~Copyable {
        private let bits = Atomic<UInt32>(0)

        @inline(__always)
        var value: TypeMask { TypeMask(bits: bits.load(ordering: .relaxed)) }

        @inline(__always)
        func insert(_ type: TokenID) {
            let before = bits.load(ordering: .relaxed)
            let after = before | 1 &<< type
            // A store would take the cache line from the readers.
            if after != before { bits.store(after, ordering: .relaxed) }
        }
    }
}
