/// One step of a stemmer: a table of rules, of which the first that fits a word replaces its suffix.
///
/// A rule begins with a number and may run over several lines:
///
///     3 aux > al except: *eaux
///     3 s st after: *b *d
///
/// - The number is the least length of the stem, which is what precedes the suffix.
/// - The suffixes follow, and are tried in their order.
/// - `>` gives the replacement. Without one, the suffix is removed.
/// - `after:` lists the only stems that the rule fits.
/// - `except:` lists words that it does not fit.
/// - In these two lists, a leading `*` stands for any beginning, or none.
/// - In a suffix, `?` stands for any one letter. In the replacement it repeats that letter.
struct SuffixRules: Sendable {
    /// An entry of `after:` or `except:`.
    private struct Pattern {
        let letters: Word
        let allowsAnyBeginning: Bool

        init(_ text: Word) {
            allowsAnyBeginning = text.first == "*"
            letters = allowsAnyBeginning ? Word(text.dropFirst()) : text
        }

        func matches(_ word: Word, before end: Int) -> Bool {
            (allowsAnyBeginning || letters.count == end) && word.has(letters, before: end)
        }
    }

    /// What the suffixes of one rule share.
    private struct Rule {
        let stemLengthMinimum: Int
        var suffixes: [Word] = []
        var replacement = Word()
        var stems: [Pattern] = []
        var exceptions: [Pattern] = []

        func allows(_ word: Word, stemEnd: Int) -> Bool {
            word.utf16Count(before: stemEnd) >= stemLengthMinimum
                && (stems.isEmpty || stems.contains { $0.matches(word, before: stemEnd) })
                && !exceptions.contains { $0.matches(word, before: word.count) }
        }
    }

    /// One suffix of a rule.
    private struct Suffix {
        let letters: Word
        let ruleIndex: Int

        func ends(_ word: Word) -> Bool {
            let start = word.count - letters.count
            guard start >= 0 else { return false }
            return letters.indices.allSatisfy { index in
                letters[index] == wildcard ? word[start + index].isInBasicPlane : word[start + index] == letters[index]
            }
        }
    }

    private enum Clause { case suffixes, replacement, stems, exceptions }

    private static let wildcard: Unicode.Scalar = "?"
    private static let bucketCount = 64

    private let rules: [Rule]
    /// The suffixes in the table's order, filed by their last letter, so that a word meets only a few.
    private var buckets = [[Suffix]](repeating: [], count: bucketCount)

    init(_ table: String) {
        rules = Self.parse(table)
        for (ruleIndex, rule) in rules.enumerated() {
            for letters in rule.suffixes {
                guard let last = letters.last else { continue }
                for bucket in buckets.indices where last == Self.wildcard || bucket == Self.bucket(of: last) {
                    buckets[bucket].append(Suffix(letters: letters, ruleIndex: ruleIndex))
                }
            }
        }
    }

    /// Applies the first rule that fits, and returns whether there was one.
    ///
    /// - Parameter regionStart: the index before which no suffix may begin.
    @discardableResult
    func apply(to word: inout Word, from regionStart: Int = 0) -> Bool {
        guard let last = word.last else { return false }
        for suffix in buckets[Self.bucket(of: last)] where suffix.ends(word) {
            let stemEnd = word.count - suffix.letters.count
            guard stemEnd >= regionStart, rules[suffix.ruleIndex].allows(word, stemEnd: stemEnd) else { continue }
            let repeated = suffix.letters.firstIndex(of: Self.wildcard).map { word[stemEnd + $0] }
            word.removeLast(suffix.letters.count)
            for letter in rules[suffix.ruleIndex].replacement {
                word.append(letter == Self.wildcard ? repeated ?? letter : letter)
            }
            return true
        }
        return false
    }

    private static func bucket(of letter: Unicode.Scalar) -> Int { Int(letter.value) % bucketCount }

    private static func parse(_ table: String) -> [Rule] {
        var rules: [Rule] = []
        var clause = Clause.suffixes
        for item in table.tableWords {
            let text = String(String.UnicodeScalarView(item))
            if let stemLengthMinimum = Int(text) {
                rules.append(Rule(stemLengthMinimum: stemLengthMinimum))
                clause = .suffixes
                continue
            }
            guard let current = rules.indices.last else { continue }
            switch (text, clause) {
            case (">", _): clause = .replacement
            case ("after:", _): clause = .stems
            case ("except:", _): clause = .exceptions
            case (_, .suffixes): rules[current].suffixes.append(item)
            case (_, .replacement): rules[current].replacement = item
            case (_, .stems): rules[current].stems.append(Pattern(item))
            case (_, .exceptions): rules[current].exceptions.append(Pattern(item))
            }
        }
        return rules
    }
}
