/// Strings as expressions treat them: they are counted in UTF-16 units, and compared unit by unit.
extension String {
    /// Negative, zero or positive, as `compareTo` in Java.
    func utf16Difference(from other: String) -> Int {
        var (a, b) = (utf16.makeIterator(), other.utf16.makeIterator())
        while let x = a.next() {
            guard let y = b.next() else { return 1 }
            if x != y { return Int(x) - Int(y) }
        }
        return b.next() == nil ? 0 : -1
    }

    /// The offsets in UTF-8 bytes at which a string occurs. Occurrences do not overlap. An empty string has none.
    func places(of wanted: String, limit: Int = .max) -> [Int] {
        let (text, wanted) = (Array(utf8), Array(wanted.utf8))
        guard !wanted.isEmpty, wanted.count <= text.count else { return [] }
        var found: [Int] = []
        var place = 0
        while place <= text.count - wanted.count, found.count < limit {
            if text[place] == wanted[0], text[place..<place + wanted.count].elementsEqual(wanted) {
                found.append(place)
                place += wanted.count
            } else {
                place += 1
            }
        }
        return found
    }

    func holds(_ wanted: String) -> Bool { wanted.isEmpty || !places(of: wanted, limit: 1).isEmpty }

    /// Whether it begins with a string. Both are compared unit by unit.
    func begins(with start: String) -> Bool { utf8.starts(with: start.utf8) }
    /// Whether it ends with a string, likewise.
    func ends(with end: String) -> Bool { utf8.reversed().starts(with: end.utf8.reversed()) }

    /// The index of a string in UTF-16 units: its first one from `from` on, or if `isLast` its last one up to `from`.
    /// -1 when there is none.
    func utf16Index(of wanted: String, from: Int, isLast: Bool) -> Int {
        let (text, wanted) = (Array(utf16), Array(wanted.utf16))
        let end = text.count - wanted.count
        if end < 0 { return -1 }
        func isAt(_ index: Int) -> Bool { text[index..<index + wanted.count].elementsEqual(wanted) }
        if isLast {
            return from < 0 ? -1 : (0...min(from, end)).last(where: isAt) ?? -1
        }
        return from > end ? -1 : (max(from, 0)...end).first(where: isAt) ?? -1
    }

    /// The string with every occurrence of another one replaced; nil when it would be longer than `byteCountMaximum`.
    func replacing(_ wanted: String, by new: String, byteCountMaximum: Int) -> String? {
        let places = places(of: wanted)
        let (change, overflow) = places.count.multipliedReportingOverflow(by: new.utf8.count)
        if overflow || utf8.count + change > byteCountMaximum { return nil }
        let text = Array(utf8)
        var result: [UInt8] = []
        var end = 0
        for place in places {
            result += text[end..<place]
            result += new.utf8
            end = place + wanted.utf8.count
        }
        return String(decoding: result + text[end...], as: UTF8.self)
    }

    /// The string without blanks and control characters at its ends, as `trim` in Java.
    var trimmed: String {
        var kept = unicodeScalars[...]
        while let first = kept.first, first.value <= 0x20 { kept.removeFirst() }
        while let last = kept.last, last.value <= 0x20 { kept.removeLast() }
        return String(kept)
    }
}
