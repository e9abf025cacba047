internal import FileSystem
internal import GraphModel

extension ColumnSet {
    /// The values of one kind that one file has for a property.
    ///
    /// A column is dense when at least half of the slots have a value: then it has a bit and a value for every slot.
    /// Otherwise it is sparse, and lists the slots that have a value, in ascending order, with their values.
    struct Column {
        // Safety: the pointers lead into a mapped segment that the owner of this value keeps.
        let key: TokenID
        let kind: ColumnKind
        let isDense: Bool
        let slotCount: Int
        /// In a dense column, a bit for each slot.
        let presence: UnsafePointer<UInt8>
        /// In a sparse column, the slots with a value.
        let slots: BlockIntegers
        /// The values. For strings and encoded values their offsets in `blob`, with the end of the last one. For
        /// repeated strings the numbers of the strings.
        let values: BlockIntegers
        /// For repeated strings the offset of each string in `blob`, with the end of the last one. For times the offset of
        /// each value's zone.
        let repeated: BlockIntegers
        let blob: UnsafeRawBufferPointer
        /// The number of files below its own.
        let depth: Int
        /// Its size in the file.
        let byteCount: Int
        /// Set when the blob is verified as it is read.
        var lazyBlob: Unmanaged<LazySection>?
        /// `slots` again, in larger sparse columns of deltas. Readers of older values have to ask these too.
        var slotSet: SlotSet?
        /// For repeated strings the code of the first one. A ``Base`` numbers those of all its columns of a key from 1 on.
        var firstCode = 0

        /// The index in `values` for a slot; nil when the slot has no value in this column.
        @inline(__always)
        func index(of slot: Int) -> Int? {
            if isDense { return slot < slotCount && presence[slot >> 3] & (1 << UInt8(slot & 7)) != 0 ? slot : nil }
            if let slotSet { return slotSet.rank(of: slot) }
            return slots.firstIndex(of: UInt64(slot), in: 0..<slots.count)
        }

        /// The number of indexes; in a dense column some have no value.
        var indexCount: Int { isDense ? slotCount : slots.count }

        /// Calls `body` with the slot and the index of each value in a range of slots.
        @inline(__always)
        func forEachValue(in range: Range<Int>, _ body: (_ slot: Int, _ index: Int) -> Void) {
            if isDense {
                for slot in range.clamped(to: 0..<slotCount) where index(of: slot) != nil { body(slot, slot) }
                return
            }
            for index in slots.lowerBound(of: UInt64(range.lowerBound), in: 0..<slots.count)..<slots.count {
                let slot = Int(truncatingIfNeeded: slots[index])
                if !range.contains(slot) { return }
                body(slot, index)
            }
        }

        /// What a value takes in the file, roughly.
        func byteCount(at index: Int) -> Int {
            guard kind.hasOffsets else { return (byteCount + indexCount - 1) / indexCount }
            let (start, end) = values.pair(at: index)
            return Int(truncatingIfNeeded: end &- start) + 2
        }

        /// The bytes of a string.
        @inline(__always)
        func text(at index: Int) -> UnsafeRawBufferPointer {
            kind == .string ? slice(values, index) : slice(repeated, Int(truncatingIfNeeded: values[index]))
        }

        /// Whether every slot in a range has a value in this column.
        func hasAll(_ range: Range<Int>) -> Bool {
            guard isDense else { return range.allSatisfy { index(of: $0) != nil } }
            var slot = range.lowerBound
            while slot < range.upperBound {
                if slot & 7 == 0, slot + 64 <= range.upperBound {
                    if UnsafeRawPointer(presence + slot >> 3).loadUnaligned(as: UInt64.self) != .max { return false }
                    slot += 64
                } else if slot & 7 == 0, slot + 8 <= range.upperBound {
                    if presence[slot >> 3] != 0xFF { return false }
                    slot += 8
                } else {
                    if presence[slot >> 3] & (1 << UInt8(slot & 7)) == 0 { return false }
                    slot += 1
                }
            }
            return true
        }

        /// Null for a tombstone.
        func value(at index: Int) -> Value {
            switch kind {
            case .tombstone: return .null
            case .date, .localTime, .time, .localDateTime, .dateTime: return temporal(at: index)
            case .floatList, .narrowFloatList: return floats(at: index)
            case .boolean: return .boolean(values[index] != 0)
            case .integer: return .integer(Int64(bitPattern: values[index] ^ (1 << 63)))
            case .float: return .float(Double(bitPattern: values[index]))
            case .string, .repeatedString: return .string(String(decoding: text(at: index), as: UTF8.self))
            case .encoded:
                var reader = ByteReader(Array(slice(values, index)))
                // The checksum of the section is right, so only a fault of the program that wrote it can lead to an
                // error here.
                return (try? ValueCodec.decode(&reader)) ?? .list([])
            }
        }

        /// The ``Temporal/word`` of a date or time.
        @inline(__always)
        func temporalWord(at index: Int) -> Int64 { Int64(bitPattern: values[index] ^ (1 << 63)) }

        func zone(at index: Int) -> StoredZone {
            kind.hasZones ? StoredZone(bytes(from: Int(repeated[index]), to: blob.count)) : StoredZone()
        }

        private func temporal(at index: Int) -> Value {
            let content = Temporal(kind, word: temporalWord(at: index), zone: zone(at: index))
            // As for encoded values, only a fault of the writer makes it invalid.
            return TemporalValue(content).map(Value.temporal) ?? .list([])
        }

        private func floats(at index: Int) -> Value {
            let bytes = slice(values, index)
            guard kind == .narrowFloatList else {
                return .list(
                    (0..<bytes.count / 8).map {
                        Value.float(bytes.loadUnaligned(fromByteOffset: $0 * 8, as: Double.self))
                    })
            }
            return .list(
                (0..<bytes.count / 4).map {
                    Value.float(Double(bytes.loadUnaligned(fromByteOffset: $0 * 4, as: Float.self)))
                })
        }

        @inline(__always)
        func slice(_ starts: BlockIntegers, _ index: Int) -> UnsafeRawBufferPointer {
            let (start, end) = starts.pair(at: index)
            return bytes(from: Int(truncatingIfNeeded: start), to: Int(truncatingIfNeeded: end))
        }

        /// A part of the blob; empty when it is damaged.
        @inline(__always)
        private func bytes(from start: Int, to end: Int) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(
                start: blob.baseAddress?.advanced(by: start), count: isIntact(from: start, to: end) ? end &- start : 0)
        }

        @inline(__always)
        func isIntact(from start: Int, to end: Int) -> Bool {
            lazyBlob?._withUnsafeGuaranteedRef { $0.isIntact(from: start, to: end) } ?? true
        }

        /// Whether all offsets stay within their sections.
        var isValid: Bool {
            guard slots.isValid, values.isValid, repeated.isValid else { return false }
            func climbs(_ values: BlockIntegers, to end: Int) -> Bool {
                var last: UInt64 = 0
                for index in 0..<values.count {
                    let value = values[index]
                    if value < last { return false }
                    last = value
                }
                return last <= UInt64(end)
            }
            guard
                (0..<slots.count).allSatisfy({ slots[$0] < ($0 + 1 < slots.count ? slots[$0 + 1] : UInt64(slotCount)) })
            else { return false }
            switch kind {
            case .boolean, .integer, .float, .date, .localTime, .localDateTime, .tombstone: return true
            case .time, .dateTime: return (0..<repeated.count).allSatisfy { repeated[$0] < blob.count }
            case .string, .encoded, .floatList, .narrowFloatList: return climbs(values, to: blob.count)
            case .repeatedString:
                return climbs(repeated, to: blob.count)
                    && (0..<values.count).allSatisfy { values[$0] < UInt64(repeated.count - 1) }
            }
        }
    }
}
