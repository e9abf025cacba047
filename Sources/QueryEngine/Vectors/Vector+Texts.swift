internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage

// Operations on texts, which work on their UTF-8 bytes.
extension Vector {
    func match(_ match: Expression.StringMatch, _ a: Vector, _ pattern: StringValue, _ frame: Frame) -> Bool {
        guard a.kind == .text else { return false }
        let x = a.cells
        var (text, isDone) = (pattern.text, true)
        text.withUTF8 { utf8 in
            let part = UnsafeRawBufferPointer(utf8)
            switch match {
            case .startsWith: produce(truths: x.count) { x.text($0).has(part, at: 0) }
            case .endsWith: produce(truths: x.count) { x.text($0).has(part, at: x.lengths[$0] - part.count) }
            case .contains: produce(truths: x.count) { x.text($0).hasAnywhere(part) }
            case .regularExpression:
                isDone = (try? self.match(x, frame.patterns.expression(pattern), frame.control)) != nil
            }
        }
        if isDone { takeNulls(of: a) }
        return isDone
    }

    private func match(_ texts: Cells, _ expression: RegularExpression, _ control: ExecutionControl) throws(GraphError)
    {
        begin(.boolean, count: texts.count)
        for row in texts.rows { cells.words[row] = try expression.matchesAll(of: texts.text(row), control) ? 1 : 0 }
    }

    /// - Parameters:
    ///   - start: in characters.
    ///   - length: likewise.
    func cut(_ a: Vector, from start: Int, length: Int) -> Bool {
        guard a.kind == .text, start >= 0, length >= 0 else { return false }
        let x = a.cells
        begin(.text, count: x.count)
        for row in x.rows {
            let text = x.text(row)
            let first = text.offset(ofCharacter: start, from: 0)
            cells.set(
                row, UnsafeRawBufferPointer(rebasing: text[first..<text.offset(ofCharacter: length, from: first)]))
        }
        takeNulls(of: a)
        return true
    }

    /// - Parameter length: in characters.
    func cut(_ a: Vector, last length: Int) -> Bool {
        guard a.kind == .text, length >= 0 else { return false }
        let x = a.cells
        begin(.text, count: x.count)
        for row in x.rows {
            let text = x.text(row)
            var (start, left) = (text.count, length)
            while start > 0, left > 0 {
                start -= 1
                if !UTF8.isContinuation(text[start]) { left -= 1 }
            }
            cells.set(row, UnsafeRawBufferPointer(rebasing: text[start...]))
        }
        takeNulls(of: a)
        return true
    }

    func join(_ a: Vector, _ b: Vector) -> Bool {
        let (x, y) = (a.cells, b.cells)
        guard x.rows.reduce(0, { $0 + x.lengths[$1] + y.lengths[$1] }) < Self.madeByteCountMaximum else { return false }
        begin(.text, count: x.count)
        for row in x.rows {
            let target = makeText(row, byteCount: x.lengths[row] + y.lengths[row])
            target.copyMemory(from: x.text(row))
            UnsafeMutableRawBufferPointer(rebasing: target[x.lengths[row]...]).copyMemory(from: y.text(row))
        }
        takeNulls(of: a)
        takeNulls(of: b)
        return true
    }

    func trim(_ a: Vector, start: Bool, end: Bool) -> Bool {
        guard a.kind == .text else { return false }
        let x = a.cells
        begin(.text, count: x.count)
        for row in x.rows {
            let text = x.text(row)
            var (first, last) = (0, text.count)
            while start, first < last, Converting.isBlank(text[first]) { first += 1 }
            while end, first < last, Converting.isBlank(text[last - 1]) { last -= 1 }
            cells.set(row, UnsafeRawBufferPointer(rebasing: text[first..<last]))
            guard first < last, start && text[first] >= 0x80 || end && text[last - 1] >= 0x80 else { continue }
            let trimmed = Converting.trim(String(decoding: text, as: UTF8.self), start: start, end: end)
            guard set(row, .string(trimmed)) else { return false }
        }
        return true
    }

    func reverse(_ a: Vector) -> Bool {
        let x = a.cells
        guard a.kind == .text, x.rows.reduce(0, { $0 + x.lengths[$1] }) < Self.madeByteCountMaximum else {
            return false
        }
        begin(.text, count: x.count)
        for row in x.rows { x.text(row).copyReversed(to: makeText(row, byteCount: x.lengths[row])) }
        return true
    }

    /// Gives each row the digits of an integer.
    func write(integers: Cells) {
        begin(.text, count: integers.count)
        for row in integers.rows {
            let room = makeText(row, byteCount: 20)
            var (rest, start) = (integers.words[row].magnitude, room.count)
            repeat {
                start -= 1
                (room[start], rest) = (UInt8(ascii: "0") + UInt8(rest % 10), rest / 10)
            } while rest > 0
            if integers.words[row] < 0 { (room[start - 1], start) = (UInt8(ascii: "-"), start - 1) }
            cells.set(row, UnsafeRawBufferPointer(rebasing: room[start...]))
        }
    }

    /// Longer texts are made row by row, where the query's limit of memory counts them.
    private static let madeByteCountMaximum = 256 << 10

    func changeCase(_ a: Vector, toUpper: Bool) -> Bool {
        let x = a.cells
        guard a.kind == .text, x.rows.reduce(0, { $0 + x.lengths[$1] }) < Self.madeByteCountMaximum else {
            return false
        }
        begin(.text, count: x.count)
        let firstLetter = UInt8(ascii: toUpper ? "a" : "A")
        for row in x.rows {
            let (source, target) = (x.text(row), makeText(row, byteCount: x.lengths[row]))
            var bits: UInt8 = 0
            for index in source.indices {
                bits |= source[index]
                target[index] = source[index] ^ (source[index] &- firstLetter < 26 ? 0x20 : 0)
            }
            if bits < 0x80 { continue }
            let text = String(decoding: source, as: UTF8.self)
            guard set(row, .string(toUpper ? text.uppercased() : text.lowercased())) else { return false }
        }
        return true
    }
}

// Most texts are short. For them a call of the C library takes longer than these loops.
extension UnsafeRawBufferPointer {
    @inline(__always) private func word(_ offset: Int) -> UInt64 {
        loadUnaligned(fromByteOffset: offset, as: UInt64.self)
    }

    /// The last eight bytes, or all of a shorter text, in some order.
    @inline(__always) private var lastWord: UInt64 {
        if count >= 8 { return word(count &- 8) }
        if count >= 4 {
            let high = UInt64(loadUnaligned(fromByteOffset: count &- 4, as: UInt32.self))
            return high << 32 | UInt64(loadUnaligned(as: UInt32.self))
        }
        return isEmpty ? 0 : UInt64(self[0]) << 16 | UInt64(self[count >> 1]) << 8 | UInt64(self[count &- 1])
    }

    @inline(__always)
    func hasSameBytes(as other: Self) -> Bool {
        guard count == other.count, lastWord == other.lastWord else { return false }
        var offset = 0
        while offset &+ 8 < count, word(offset) == other.word(offset) { offset &+= 8 }
        return offset &+ 8 >= count
    }

    @inline(__always)
    func hash(seed: UInt64) -> UInt64 {
        func mixed(_ value: UInt64) -> UInt64 {
            let product = value.multipliedFullWidth(by: 0xA076_1D64_78BD_642F)
            return product.high ^ product.low
        }
        var (hash, offset) = (seed &* UInt64(truncatingIfNeeded: count), 0)
        while offset &+ 8 < count {
            hash = mixed(hash ^ word(offset))
            offset &+= 8
        }
        return mixed(hash ^ lastWord)
    }

    /// Writes the characters from the last to the first.
    func copyReversed(to target: UnsafeMutableRawBufferPointer) {
        var (end, written) = (count, 0)
        while end >= 8, word(end &- 8) & 0x8080_8080_8080_8080 == 0 {
            target.storeBytes(of: word(end &- 8).byteSwapped, toByteOffset: written, as: UInt64.self)
            (end, written) = (end &- 8, written &+ 8)
        }
        for start in (0..<end).reversed() where !UTF8.isContinuation(self[start]) || start == 0 {
            for index in start..<end { (target[written], written) = (self[index], written &+ 1) }
            end = start
        }
    }

    /// Negative, 0 or positive. The order of UTF-8 bytes is that of code points.
    func order(_ other: Self) -> Int {
        let common = Swift.min(count, other.count)
        var start = 0
        while start &+ 8 <= common {
            let (a, b) = (word(start).bigEndian, other.word(start).bigEndian)
            if a != b { return a < b ? -1 : 1 }
            start &+= 8
        }
        for index in start..<common where self[index] != other[index] {
            return Int(self[index]) - Int(other[index])
        }
        return count - other.count
    }

    @inline(__always)
    fileprivate func has(_ part: Self, at offset: Int) -> Bool {
        offset >= 0 && offset &+ part.count <= count
            && Self(start: baseAddress?.advanced(by: offset), count: part.count).hasSameBytes(as: part)
    }

    @inline(__always)
    fileprivate func hasAnywhere(_ part: Self) -> Bool {
        guard count <= 48, let first = part.first, let last = part.last else {
            return firstOffset(of: part, in: self) != nil
        }
        var offset = count &- part.count
        while offset >= 0 {
            if (self[offset] ^ first) | (self[offset &+ part.count &- 1] ^ last) == 0, has(part, at: offset) {
                return true
            }
            offset &-= 1
        }
        return false
    }

    /// Where the text goes on after so many characters, or its end.
    fileprivate func offset(ofCharacter number: Int, from start: Int) -> Int {
        var left = number
        for offset in start..<count where !UTF8.isContinuation(self[offset]) {
            if left == 0 { return offset }
            left -= 1
        }
        return count
    }
}
