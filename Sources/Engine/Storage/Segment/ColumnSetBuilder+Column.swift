internal import FileSystem
internal import GraphModel

extension ColumnSetBuilder {
    /// The values of one kind that a property has. They must come in the order of slots.
    struct Column {
        let key: TokenID
        let kind: ColumnKind
        /// Empty while every slot from ``firstSlot`` on has a value.
        private var listedSlots: [UInt64] = []
        var numbers: [UInt64] = []
        var blob = Blob()
        /// For each time, where its zone is in the blob.
        var zones: [UInt64] = []
        /// Whether it has a value that makes earlier releases unable to read the file.
        private(set) var needsFormat4: Bool = false
        private var knownZones: [StoredZone: UInt64] = [:]
        /// The words in memory are for this slot and later ones.
        private var firstSlot = 0
        private var spilledWords: [SpilledWords] = []

        /// The numbers of some values, then their zones, then their slots if these were listed.
        private struct SpilledWords {
            let firstSlot: Int
            let valueCount: Int
            let part: SpillFile.Part
        }

        init(key: TokenID, kind: ColumnKind) { (self.key, self.kind) = (key, kind) }

        /// The slots with a value.
        var slots: [UInt64] {
            listedSlots.isEmpty ? Array(UInt64(firstSlot)..<UInt64(firstSlot + numbers.count)) : listedSlots
        }

        /// The word that is stored for an integer.
        static func word(_ number: Int64) -> UInt64 { UInt64(bitPattern: number) ^ (1 << 63) }

        /// Adds a boolean or a number, as the word that is stored for it.
        @inline(__always)
        mutating func add(slot: Int, word: UInt64) {
            if slot != firstSlot &+ numbers.count {
                if listedSlots.isEmpty { listedSlots = slots }
                listedSlots.append(UInt64(slot))
            }
            numbers.append(word)
        }

        /// The same for slots that follow each other.
        mutating func add(firstSlot: Int, words: ArraySlice<UInt64>) {
            if firstSlot == self.firstSlot + numbers.count { return numbers.append(contentsOf: words) }
            for (slot, word) in zip(firstSlot..., words) { add(slot: slot, word: word) }
        }

        /// Adds the UTF-8 of a string, or an encoded value.
        @inline(__always)
        mutating func add(slot: Int, bytes: some Collection<UInt8>) {
            add(slot: slot, word: UInt64(blob.count))
            blob.tail.append(contentsOf: bytes)
        }

        @inline(__always)
        mutating func add(slot: Int, _ value: Value) {
            switch value {
            case .boolean(let flag): add(slot: slot, word: flag ? 1 : 0)
            case .integer(let number): add(slot: slot, word: Self.word(number))
            case .float(let number): add(slot: slot, word: number.bitPattern)
            case .string(let string): add(slot: slot, bytes: string.text.utf8)
            case .temporal(let temporal) where kind != .encoded: add(slot: slot, temporal.content)
            case .list(let list) where kind != .encoded: add(slot: slot, floats: list.elements)
            default:
                if value.neededContent == .extremeInstants { needsFormat4 = true }
                var writer = ByteWriter()
                ValueCodec.encode(value, into: &writer)
                add(slot: slot, bytes: writer.bytes)
            }
        }

        private mutating func add(slot: Int, _ temporal: Temporal) {
            add(slot: slot, word: Self.word(temporal.orderKey))
            guard kind.hasZones else { return }
            let zone = StoredZone(of: temporal)
            if let offset = knownZones[zone] { return zones.append(offset) }
            knownZones[zone] = UInt64(blob.count)
            zones.append(UInt64(blob.count))
            blob.tail += zone.bytes
        }

        private mutating func add(slot: Int, floats: [Value]) {
            let size = kind == .floatList ? 8 : 4
            let start = blob.tail.count
            add(slot: slot, bytes: repeatElement(0, count: floats.count * size))
            blob.tail.withUnsafeMutableBytes { bytes in
                for case (let index, .float(let float)) in floats.enumerated() {
                    if size == 8 {
                        bytes.storeBytes(of: float, toByteOffset: start + index * 8, as: Double.self)
                    } else {
                        bytes.storeBytes(of: Float(float), toByteOffset: start + index * 4, as: Float.self)
                    }
                }
            }
        }

        mutating func spillWords(to file: inout SpillFile) throws(FileError) {
            guard !numbers.isEmpty else { return }
            let valueCount = numbers.count
            let nextSlot = listedSlots.last.map { Int($0) + 1 } ?? firstSlot + valueCount
            let start = exchange(&firstSlot, with: nextSlot)
            let words = exchange(&numbers, with: []) + exchange(&zones, with: []) + exchange(&listedSlots, with: [])
            let part = try words.withUnsafeBufferPointer { words throws(FileError) in
                try file.append(UnsafeRawBufferPointer(words))
            }
            spilledWords.append(SpilledWords(firstSlot: start, valueCount: valueCount, part: part))
        }

        /// Brings all words back into memory.
        mutating func restoreWords(from file: SpillFile) throws(FileError) {
            guard !spilledWords.isEmpty else { return }
            var whole = Column(key: key, kind: kind)
            for spilled in spilledWords {
                var words = [UInt64](repeating: 0, count: spilled.part.byteCount / MemoryLayout<UInt64>.size)
                try words.withUnsafeMutableBufferPointer { words throws(FileError) in
                    try file.read(spilled.part, into: UnsafeMutableRawBufferPointer(words))
                }
                let zonesEnd = spilled.valueCount * (kind.hasZones ? 2 : 1)
                whole.zones += words[spilled.valueCount..<zonesEnd]
                for place in 0..<spilled.valueCount {
                    let slot = words.count > zonesEnd ? Int(words[zonesEnd + place]) : spilled.firstSlot + place
                    whole.add(slot: slot, word: words[place])
                }
            }
            for (slot, word) in zip(slots, numbers) { whole.add(slot: Int(slot), word: word) }
            whole.zones += zones
            whole.blob = blob
            whole.needsFormat4 = needsFormat4
            self = whole
        }
    }
}
