internal import GraphModel
internal import Storage

/// Widens the bounds of a range, so that an index finds everything that lies between them by code points.
///
/// Indexes order strings by UTF-16 units. The two orders differ only for characters from U+E000 on. A bound without
/// such characters is right in both. Any other bound is cut before its first such character: the index then returns all
/// strings that begin with this part and may belong to the range. A list that no property can hold has no key, so such a
/// bound is widened to all lists.
struct IndexBounds {
    private(set) var lower: IndexRange.Bound?
    private(set) var upper: IndexRange.Bound?
    /// Whether the index returns only values in the range. If not, each value must be tested.
    private(set) var isExact = true

    init(_ lower: IndexRange.Bound?, _ upper: IndexRange.Bound?) {
        (self.lower, self.upper) = (lower, upper)
        if let lower { widen(lower: lower.value) }
        if let upper { widen(upper: upper.value) }
    }

    private mutating func widen(lower value: Value) {
        switch value {
        case .string(let string):
            guard let start = string.text.partBeforeHighCharacters else { return }
            // In the order of indexes, U+10000 is the first of these characters.
            lower = IndexRange.Bound(.string(start + "\u{10000}"), isIncluded: true)
        case .list(let list):
            guard list.hasHighCharacters || !value.isStorable else { return }
            lower = Self.firstList
        default: return
        }
        isExact = false
    }

    private mutating func widen(upper value: Value) {
        switch value {
        case .string(let string):
            guard let start = string.text.partBeforeHighCharacters else { return }
            upper = start.nextInIndexes.map { IndexRange.Bound(.string($0), isIncluded: false) }
            // Without any bound the range would not be limited to strings.
            if upper == nil && lower == nil { lower = IndexRange.Bound(.string(""), isIncluded: true) }
        case .list(let list):
            guard list.hasHighCharacters || !value.isStorable else { return }
            upper = nil
            if lower == nil { lower = Self.firstList }
        default: return
        }
        isExact = false
    }

    private static var firstList: IndexRange.Bound { IndexRange.Bound(.list([]), isIncluded: true) }
}

extension ListValue {
    /// Whether a string in the list has a character from U+E000 on. Lists in properties contain no other lists.
    fileprivate var hasHighCharacters: Bool {
        elements.contains { element in
            if case .string(let string) = element { string.text.partBeforeHighCharacters != nil } else { false }
        }
    }
}

extension String {
    /// The text before the first character from U+E000 on; nil when there is no such character.
    fileprivate var partBeforeHighCharacters: String? {
        // Only these characters have bytes from EE on, namely their first ones.
        guard let end = utf8.firstIndex(where: { $0 >= 0xEE }) else { return nil }
        return String(self[..<end])
    }

    /// The first string, in the order of indexes, that comes after all strings that begin with this one. This string
    /// must have no character from U+E000 on. nil when it is empty.
    fileprivate var nextInIndexes: String? {
        var scalars = unicodeScalars
        guard let last = scalars.last else { return nil }
        scalars.removeLast()
        // U+D7FF is followed by the surrogates, which are the UTF-16 units of characters from U+10000 on.
        scalars.append(Unicode.Scalar(last.value + 1) ?? "\u{10000}")
        return String(scalars)
    }
}

extension Value {
    /// Whether it is a point or a duration. For these, `<=` and `>=` hold only between equal values.
    var isUnordered: Bool {
        switch self {
        case .point: true
        case .temporal(let temporal): temporal.content.sort == .duration
        default: false
        }
    }
}
