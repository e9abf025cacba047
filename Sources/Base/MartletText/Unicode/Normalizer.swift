/// The normal forms of Unicode: texts that look the same get the same characters.
package enum Normalizer {
    package enum Form: String, CaseIterable {
        case nfc = "NFC"
        case nfd = "NFD"
        case nfkc = "NFKC"
        case nfkd = "NFKD"

        /// Whether characters are taken apart that only mean the same, such as ligatures.
        var isCompatible: Bool { self == .nfkc || self == .nfkd }
        var composes: Bool { self == .nfc || self == .nfkc }
    }

    package static func normalize(_ text: String, _ form: Form) -> String {
        // ASCII is normal in every form. So is Latin-1 in NFC, but that is not worth a test.
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text }
        var scalars: [Unicode.Scalar] = []
        scalars.reserveCapacity(text.utf8.count)
        for scalar in text.unicodeScalars { decompose(scalar, form.isCompatible, into: &scalars) }
        order(&scalars)
        if form.composes { compose(&scalars) }
        var result = String.UnicodeScalarView()
        result.append(contentsOf: scalars)
        return String(result)
    }

    // MARK: Tables

    private struct Pair: Hashable {
        let first: Unicode.Scalar
        let second: Unicode.Scalar
    }

    private typealias Parts = [Unicode.Scalar: [Unicode.Scalar]]

    private static let canonical = table(Decompositions.canonical)
    private static let compatible = table(Decompositions.compatible)

    private static func table(_ text: String) -> (parts: Parts, pairs: [Pair: Unicode.Scalar]) {
        func scalar(_ text: Substring) -> Unicode.Scalar? { UInt32(text, radix: 16).flatMap(Unicode.Scalar.init) }
        var parts: Parts = [:]
        var pairs: [Pair: Unicode.Scalar] = [:]
        for entry in text.split(whereSeparator: { $0 == " " || $0 == "\n" }) {
            let sides = entry.split(separator: ":")
            guard sides.count == 2 else { continue }
            let codes = sides[0].split(separator: "-").compactMap(scalar)
            let isLasting = sides[1].hasSuffix("!")
            let targets = (isLasting ? sides[1].dropLast() : sides[1]).split(separator: "+").compactMap(scalar)
            guard let first = codes.first, let last = codes.last, let target = targets.first else { continue }
            if targets.count == 2, !isLasting { pairs[Pair(first: target, second: targets[1])] = first }
            for (distance, code) in (first.value...last.value).enumerated() {
                guard let code = Unicode.Scalar(code) else { continue }
                parts[code] =
                    codes.count == 1 ? targets : [Unicode.Scalar(target.value + UInt32(distance))].compactMap { $0 }
            }
        }
        return (parts, pairs)
    }

    // MARK: Steps

    /// Syllables of Hangul are made of two or three letters by a rule.
    private enum Hangul {
        static let syllables: ClosedRange<UInt32> = 0xAC00...0xD7A3
        static let (leading, vowel, trailing): (UInt32, UInt32, UInt32) = (0x1100, 0x1161, 0x11A7)
        static let (leadingCount, vowelCount, trailingCount): (UInt32, UInt32, UInt32) = (19, 21, 28)
    }

    private static func decompose(_ scalar: Unicode.Scalar, _ isCompatible: Bool, into result: inout [Unicode.Scalar]) {
        if scalar.value < 0xA0 { return result.append(scalar) }
        if Hangul.syllables.contains(scalar.value) {
            let index = scalar.value - Hangul.syllables.lowerBound
            let (row, last) = index.quotientAndRemainder(dividingBy: Hangul.trailingCount)
            let (first, middle) = row.quotientAndRemainder(dividingBy: Hangul.vowelCount)
            let letters = [Hangul.leading + first, Hangul.vowel + middle] + (last > 0 ? [Hangul.trailing + last] : [])
            return result.append(contentsOf: letters.compactMap(Unicode.Scalar.init))
        }
        guard let parts = canonical.parts[scalar] ?? (isCompatible ? compatible.parts[scalar] : nil) else {
            return result.append(scalar)
        }
        // Parts are taken apart further. The tables are at most five levels deep.
        for part in parts { decompose(part, isCompatible, into: &result) }
    }

    /// Sorts the marks that stand behind each character.
    private static func order(_ scalars: inout [Unicode.Scalar]) {
        var start = 0
        while start < scalars.count {
            guard rank(scalars[start]) != 0 else {
                start += 1
                continue
            }
            var end = start
            while end < scalars.count, rank(scalars[end]) != 0 { end += 1 }
            if end - start > 1 {
                // Marks of the same rank keep their order.
                let sorted = scalars[start..<end].enumerated().sorted {
                    (rank($0.element), $0.offset) < (rank($1.element), $1.offset)
                }
                scalars.replaceSubrange(start..<end, with: sorted.map(\.element))
            }
            start = end
        }
    }

    private static func rank(_ scalar: Unicode.Scalar) -> UInt8 {
        scalar.value < 0x300 ? 0 : scalar.properties.canonicalCombiningClass.rawValue
    }

    /// Puts characters and the marks behind them together, where there is one character for both.
    private static func compose(_ scalars: inout [Unicode.Scalar]) {
        var result: [Unicode.Scalar] = []
        result.reserveCapacity(scalars.count)
        /// The last character that marks can join, and the rank of the last mark behind it that did not.
        var base: Int?
        var lastRank: UInt8 = 0
        for scalar in scalars {
            let own = rank(scalar)
            if let place = base, lastRank < own || lastRank == 0 && place == result.count - 1,
                let whole = joined(result[place], scalar)
            {
                result[place] = whole
                continue
            }
            result.append(scalar)
            if own == 0 { base = result.count - 1 }
            lastRank = own
        }
        scalars = result
    }

    private static func joined(_ first: Unicode.Scalar, _ second: Unicode.Scalar) -> Unicode.Scalar? {
        let (a, b) = (first.value, second.value)
        if a >= Hangul.leading, a < Hangul.leading + Hangul.leadingCount, b >= Hangul.vowel,
            b < Hangul.vowel + Hangul.vowelCount
        {
            let row = (a - Hangul.leading) * Hangul.vowelCount + (b - Hangul.vowel)
            return Unicode.Scalar(Hangul.syllables.lowerBound + row * Hangul.trailingCount)
        }
        if Hangul.syllables.contains(a), (a - Hangul.syllables.lowerBound) % Hangul.trailingCount == 0,
            b > Hangul.trailing, b < Hangul.trailing + Hangul.trailingCount
        {
            return Unicode.Scalar(a + b - Hangul.trailing)
        }
        return canonical.pairs[Pair(first: first, second: second)]
    }
}
