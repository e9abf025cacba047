internal import GraphModel

/// Names in the order of their numbers, with a hash table that finds a name's number.
///
/// Every snapshot has its own copy of a store's names. So both parts lie in chunks, which copies share until one changes.
struct NameList: Sendable {
    private static let chunkShift: Int = 10
    private static let chunkMask: Int = 1 << chunkShift - 1
    /// So many names are compared one by one.
    private static let searchedCountMaximum: Int = 16
    private static let free: TokenID = .max
    /// A longer string has an allocation of its own.
    private static let inlineByteCountMaximum: Int = 15
    private static let allocationByteCount: Int = 48

    private var names: [[String]] = []
    /// Linear probing, at most half full.
    private var slots: [[TokenID]] = []
    private var slotCount: Int = 0
    private(set) var count: Int = 0
    /// Roughly its memory.
    private(set) var byteCount: Int = 0

    /// What a name adds to ``byteCount``: the string, and up to four slots.
    static func byteCount(of name: String) -> Int {
        let length = name.utf8.count
        let own = length > inlineByteCountMaximum ? allocationByteCount + length : 0
        return MemoryLayout<String>.stride + 4 * MemoryLayout<TokenID>.stride + own
    }

    subscript(number: Int) -> String { names[number >> Self.chunkShift][number & Self.chunkMask] }

    /// Names compare by code units.
    func number(of name: String) -> TokenID? {
        guard slotCount > 0 else { return names.first?.firstIndex { codeUnitsEqual($0, name) }.map { TokenID($0) } }
        let number = number(inSlot: slot(for: name))
        return number == Self.free ? nil : number
    }

    mutating func append(_ name: String) {
        if count & Self.chunkMask == 0 { names.append([]) }
        names[names.count - 1].append(name)
        count += 1
        byteCount += Self.byteCount(of: name)
        guard count > Self.searchedCountMaximum else { return }
        if 2 * count > slotCount { grow() } else { enter(count - 1) }
    }

    private func number(inSlot slot: Int) -> TokenID { slots[slot >> Self.chunkShift][slot & Self.chunkMask] }

    /// The one that has the name, or else the free one for it.
    private func slot(for name: String) -> Int {
        var hasher = Hasher()
        var text = name
        text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
        var slot = hasher.finalize() & (slotCount - 1)
        while case let number = number(inSlot: slot), number != Self.free, !codeUnitsEqual(self[Int(number)], name) {
            slot = (slot + 1) & (slotCount - 1)
        }
        return slot
    }

    private mutating func enter(_ number: Int) {
        let slot = slot(for: self[number])
        slots[slot >> Self.chunkShift][slot & Self.chunkMask] = TokenID(number)
    }

    private mutating func grow() {
        slotCount = max(4 * Self.searchedCountMaximum, 2 * slotCount)
        let chunk = [TokenID](repeating: Self.free, count: min(slotCount, 1 << Self.chunkShift))
        slots = Array(repeating: chunk, count: slotCount / chunk.count)
        for number in 0..<count { enter(number) }
    }
}
