/// Fadillah Tala's stemmer, from "A Study of Stemming Effects on Information Retrieval in Bahasa Indonesia" (2003).
///
/// No step shortens a word of two syllables or fewer.
struct IndonesianStemmer: StemFilter {
    /// The derivational suffixes.
    private struct Suffixes: OptionSet {
        static let kan = Self(rawValue: 1)
        static let an = Self(rawValue: 2)
        static let i = Self(rawValue: 4)

        let rawValue: UInt8
    }

    /// A derivational prefix.
    private struct Prefix: Sendable {
        let letters: Word
        /// The suffixes that never go with it. After it, such an ending belongs to the root.
        let excluded: Suffixes
        /// The first letter of the root, where the prefix has absorbed it.
        let restored: Word
        let fitsRest: @Sendable (ArraySlice<Unicode.Scalar>) -> Bool

        init(
            _ letters: String, excludes excluded: Suffixes, restores restored: String = "",
            before fitsRest: @escaping @Sendable (ArraySlice<Unicode.Scalar>) -> Bool = { _ in true }
        ) {
            self.letters = Word(letters.unicodeScalars)
            self.excluded = excluded
            self.restored = Word(restored.unicodeScalars)
            self.fitsRest = fitsRest
        }
    }

    private static let rootSyllableCount = 2

    private static let particles = SuffixRules("0 kah lah pun")
    private static let possessives = SuffixRules("0 ku mu nya")
    private static let suffixKan = SuffixRules("0 kan")
    private static let suffixAn = SuffixRules("0 an")
    private static let suffixI = SuffixRules("0 i except: *si")

    private static let outerPrefixes = [
        Prefix("meng", excludes: .an),
        Prefix("meny", excludes: .an, restores: "s", before: startsWithVowel),
        Prefix("men", excludes: .an),
        Prefix("mem", excludes: .an),
        Prefix("me", excludes: .an),
        Prefix("peng", excludes: [.kan, .i]),
        Prefix("peny", excludes: [.kan, .i], restores: "s", before: startsWithVowel),
        Prefix("peny", excludes: [.kan, .i]),
        Prefix("pen", excludes: [.kan, .i], restores: "t", before: startsWithVowel),
        Prefix("pen", excludes: [.kan, .i]),
        Prefix("pem", excludes: [.kan, .i]),
        Prefix("di", excludes: .an),
        Prefix("ter", excludes: .an),
        Prefix("ke", excludes: [.kan, .i]),
    ]
    private static let innerPrefixes = [
        Prefix("ber", excludes: .i),
        Prefix("bel", excludes: .i, before: isAjar),
        Prefix("be", excludes: .i, before: startsWithConsonantAndER),
        Prefix("per", excludes: []),
        Prefix("pel", excludes: [], before: isAjar),
        Prefix("pe", excludes: .kan),
    ]

    func stem(_ word: inout Word) {
        if isLongerThanRoot(word) { Self.particles.apply(to: &word) }
        if isLongerThanRoot(word) { Self.possessives.apply(to: &word) }
        if let excluded = removePrefix(among: Self.outerPrefixes, from: &word) {
            if removeSuffix(from: &word, except: excluded) { _ = removePrefix(among: Self.innerPrefixes, from: &word) }
        } else {
            let excluded = removePrefix(among: Self.innerPrefixes, from: &word)
            _ = removeSuffix(from: &word, except: excluded ?? [])
        }
    }

    private func isLongerThanRoot(_ word: Word) -> Bool { word.count(where: \.isPlainVowel) > Self.rootSyllableCount }

    /// Returns the suffixes that the removed prefix excludes, or nil if none fits.
    private func removePrefix(among prefixes: [Prefix], from word: inout Word) -> Suffixes? {
        guard isLongerThanRoot(word) else { return nil }
        for prefix in prefixes where word.starts(with: prefix.letters) {
            guard prefix.fitsRest(word.dropFirst(prefix.letters.count)) else { continue }
            word.replaceSubrange(..<prefix.letters.count, with: prefix.restored)
            return prefix.excluded
        }
        return nil
    }

    private func removeSuffix(from word: inout Word, except excluded: Suffixes) -> Bool {
        guard isLongerThanRoot(word) else { return false }
        if !excluded.contains(.kan), Self.suffixKan.apply(to: &word) { return true }
        if !excluded.contains(.an), Self.suffixAn.apply(to: &word) { return true }
        return !excluded.contains(.i) && Self.suffixI.apply(to: &word)
    }

    private static func startsWithVowel(_ rest: ArraySlice<Unicode.Scalar>) -> Bool { rest.first?.isPlainVowel == true }

    private static func isAjar(_ rest: ArraySlice<Unicode.Scalar>) -> Bool { rest.elementsEqual("ajar".unicodeScalars) }

    private static func startsWithConsonantAndER(_ rest: ArraySlice<Unicode.Scalar>) -> Bool {
        guard let first = rest.first, first.isInBasicPlane, !first.isPlainVowel else { return false }
        return rest.dropFirst().starts(with: "er".unicodeScalars)
    }
}
