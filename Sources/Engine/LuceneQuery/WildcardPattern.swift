package import GraphModel

/// A term with wildcards: `*` stands for any number of characters, `?` for exactly one. Compares code units.
public struct WildcardPattern: Sendable {
    public enum Unit: Sendable {
        case scalar(Unicode.Scalar)
        /// `?`
        case one
        /// `*`
        case many
    }

    /// The text before the first wildcard. Every match begins with it, so a search needs to look only there.
    public let prefix: String
    /// The pattern as bytes of UTF-8, with the numbers above 255 for the two wildcards.
    private let pattern: [UInt16]
    private static let one: UInt16 = 256
    private static let many: UInt16 = 257
    private static let repeatedByteCountBetweenChecks = 1 << 16

    public init(_ units: [Unit]) {
        var pattern: [UInt16] = []
        var prefix = String.UnicodeScalarView()
        var isPrefix = true
        for unit in units {
            switch unit {
            case .scalar(let scalar):
                pattern.append(contentsOf: UTF8.encode(scalar).map { Array($0) }?.map(UInt16.init) ?? [])
                if isPrefix { prefix.append(scalar) }
            case .one:
                pattern.append(Self.one)
                isPrefix = false
            case .many:
                if pattern.last != Self.many { pattern.append(Self.many) }
                isPrefix = false
            }
        }
        self.pattern = pattern
        self.prefix = String(prefix)
    }

    private init(pattern: [UInt16], prefix: String) {
        self.pattern = pattern
        self.prefix = prefix
    }

    /// A pattern for all terms that begin with this text.
    public static func beginning(with text: String) -> WildcardPattern {
        WildcardPattern(pattern: text.utf8.map(UInt16.init) + [many], prefix: text)
    }

    /// The same pattern in lower case, for indexes that store terms in lower case.
    public func lowercased() -> WildcardPattern { mapScalars { $0.lowercased() } }

    /// Transforms the text between the wildcards.
    package func mapScalars(_ transform: (String) -> String) -> WildcardPattern {
        var result: [UInt16] = []
        var run: [UInt8] = []
        func flush() {
            result += transform(String(decoding: run, as: UTF8.self)).utf8.map(UInt16.init)
            run = []
        }
        for unit in pattern {
            if unit < Self.one {
                run.append(UInt8(unit))
            } else {
                flush()
                result.append(unit)
            }
        }
        flush()
        return WildcardPattern(pattern: result, prefix: transform(prefix))
    }

    public func matches(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { matches($0, while: { true }) }
    }

    /// The same for a text and a pattern that may be long.
    package func matches(_ text: String, _ interruptible: any Interruptible) throws(GraphError) -> Bool {
        try matches(text, check: interruptible.check)
    }

    package func matches(_ text: String, check: () throws(GraphError) -> Void) throws(GraphError) -> Bool {
        var text = text
        var interruption: GraphError?
        let isMatch = text.withUTF8 { bytes in
            matches(bytes) {
                do throws(GraphError) { try check() } catch { interruption = error }
                return interruption == nil
            }
        }
        if let interruption { throw interruption }
        return isMatch
    }

    /// Matches greedily. After a mismatch only the last `*` is tried again, one byte further on: O(pattern × text) at
    /// worst.
    ///
    /// - Parameter goesOn: is asked now and then. With false the result is false.
    private func matches(_ text: UnsafeBufferPointer<UInt8>, while goesOn: () -> Bool) -> Bool {
        var repeatedByteCount = 0
        var place = 0
        var index = 0
        var retry: (index: Int, place: Int)?
        while place < text.count {
            if index < pattern.count {
                let unit = pattern[index]
                if unit == Self.many {
                    retry = (index + 1, place)
                    index += 1
                    continue
                }
                if unit == Self.one, text[place] & 0xC0 != 0x80 {
                    place += 1
                    while place < text.count, text[place] & 0xC0 == 0x80 { place += 1 }
                    index += 1
                    continue
                }
                if unit == UInt16(text[place]) {
                    place += 1
                    index += 1
                    continue
                }
            }
            guard let (next, start) = retry else { return false }
            repeatedByteCount += place - start
            if repeatedByteCount > Self.repeatedByteCountBetweenChecks {
                guard goesOn() else { return false }
                repeatedByteCount = 0
            }
            retry = (next, start + 1)
            index = next
            place = start + 1
        }
        while index < pattern.count, pattern[index] == Self.many { index += 1 }
        return index == pattern.count
    }
}
