/// Stems English words in lower case by Porter's algorithm.
///
/// Five steps remove or replace one suffix each: plurals and participles, three layers of derivational suffixes, and a
/// final `e` or `l`. Most rules ask for a least *measure* of the stem: how often a consonant follows a vowel in it.
///
/// Like Lucene and Porter's own programs it departs from the paper: words of one or two letters stay, `bli` becomes
/// `ble` (not `abli` `able`), and `logi` becomes `log`. Lucene reads UTF-16, in which a character beyond the basic
/// plane is two different consonants.
/// - Source: M. F. Porter, "An algorithm for suffix stripping", 1980.
struct PorterFilter: TokenFilter {
    /// A suffix and what replaces it.
    private struct Rule {
        let suffix: Word
        let replacement: Word
    }

    /// The rules of one step. Only the one with the longest suffix that a word has may apply.
    private struct Step {
        private var rulesByLastLetter = [[Rule]](repeating: [], count: 128)

        init(_ replacements: KeyValuePairs<String, String>) {
            for (suffix, replacement) in replacements.sorted(by: { $0.key.count > $1.key.count }) {
                let rule = Rule(suffix: Word(suffix.unicodeScalars), replacement: Word(replacement.unicodeScalars))
                rulesByLastLetter[Int(rule.suffix[rule.suffix.count - 1].value)].append(rule)
            }
        }

        func rule(for word: Word) -> Rule? {
            guard let last = word.last, last.isASCII else { return nil }
            return rulesByLastLetter[Int(last.value)].first { word.suffix($0.suffix.count).elementsEqual($0.suffix) }
        }
    }

    /// How vowels and consonants are arranged in a stem.
    private struct Shape {
        private(set) var measure = 0
        private(set) var hasVowel = false
        private(set) var endsInDoubleConsonant = false
        /// Consonant, vowel, and a consonant other than `w`, `x` and `y`.
        private(set) var endsInShortSyllable = false

        /// The shape of `word` without its last `suffixCount` characters.
        init(of word: Word, without suffixCount: Int = 0) {
            let count = word.count - suffixCount
            var lastIsVowel = false
            var lastIsVowelAfterConsonant = false
            for index in 0..<count {
                let letter = word[index]
                let followsConsonant = index > 0 && !lastIsVowel
                let isVowel = Self.isPlainVowel(letter) || (letter == "y" && followsConsonant)
                if lastIsVowel, !isVowel { measure += 1 }
                if isVowel { hasVowel = true }
                if index == count - 1, !isVowel, UTF16.width(letter) == 1 {
                    endsInDoubleConsonant = index > 0 && word[index - 1] == letter
                    endsInShortSyllable = lastIsVowelAfterConsonant && !("w"..."y").contains(letter)
                }
                lastIsVowel = isVowel
                lastIsVowelAfterConsonant = isVowel && followsConsonant
            }
        }

        private static func isPlainVowel(_ letter: Unicode.Scalar) -> Bool {
            letter == "a" || letter == "e" || letter == "i" || letter == "o" || letter == "u"
        }
    }

    private static let plurals = Step(["sses": "ss", "ies": "i", "ss": "ss", "s": ""])
    private static let participles = Step(["eed": "ee", "ed": "", "ing": ""])
    private static let lostEndings = Step(["at": "ate", "bl": "ble", "iz": "ize"])
    private static let step2 = Step([
        "ational": "ate", "tional": "tion", "enci": "ence", "anci": "ance", "izer": "ize", "bli": "ble", "alli": "al",
        "entli": "ent", "eli": "e", "ousli": "ous", "ization": "ize", "ation": "ate", "ator": "ate", "alism": "al",
        "iveness": "ive", "fulness": "ful", "ousness": "ous", "aliti": "al", "iviti": "ive", "biliti": "ble",
        "logi": "log",
    ])
    private static let step3 = Step([
        "icate": "ic", "ative": "", "alize": "al", "iciti": "ic", "ical": "ic", "ful": "", "ness": "",
    ])
    private static let step4 = Step([
        "al": "", "ance": "", "ence": "", "er": "", "ic": "", "able": "", "ible": "", "ant": "", "ement": "",
        "ment": "", "ent": "", "sion": "s", "tion": "t", "ou": "", "ism": "", "ate": "", "iti": "", "ous": "",
        "ive": "", "ize": "",
    ])

    func apply(to word: inout Word) -> Bool {
        guard word.count > 2 || word.contains(where: { UTF16.width($0) == 2 }) else { return true }
        if let rule = Self.plurals.rule(for: word) { replace(by: rule, in: &word) }
        removeParticiple(from: &word)
        if word.last == "y", Shape(of: word, without: 1).hasVowel { word[word.count - 1] = "i" }
        shortenSuffix(of: &word, by: Self.step2)
        shortenSuffix(of: &word, by: Self.step3)
        removeLastSuffix(from: &word)
        tidyEnd(of: &word)
        return true
    }

    private func replace(by rule: Rule, in word: inout Word) {
        word.removeLast(rule.suffix.count)
        word += rule.replacement
    }

    /// Step 1b.
    private func removeParticiple(from word: inout Word) {
        guard let rule = Self.participles.rule(for: word) else { return }
        let stem = Shape(of: word, without: rule.suffix.count)
        guard rule.replacement.isEmpty else {
            if stem.measure > 0 { replace(by: rule, in: &word) }
            return
        }
        guard stem.hasVowel else { return }
        replace(by: rule, in: &word)
        if let restoration = Self.lostEndings.rule(for: word) {
            replace(by: restoration, in: &word)
        } else if stem.endsInDoubleConsonant {
            if word.last != "l", word.last != "s", word.last != "z" { word.removeLast() }
        } else if stem.measure == 1, stem.endsInShortSyllable {
            word.append("e")
        }
    }

    /// Steps 2 and 3.
    private func shortenSuffix(of word: inout Word, by step: Step) {
        guard let rule = step.rule(for: word) else { return }
        if Shape(of: word, without: rule.suffix.count).measure > 0 { replace(by: rule, in: &word) }
    }

    /// Step 4. The `s` or `t` before `ion` belongs to the stem.
    private func removeLastSuffix(from word: inout Word) {
        guard let rule = Self.step4.rule(for: word) else { return }
        let removedCount = rule.suffix.count - rule.replacement.count
        if Shape(of: word, without: removedCount).measure > 1 { word.removeLast(removedCount) }
    }

    /// Step 5.
    private func tidyEnd(of word: inout Word) {
        if word.last == "e" {
            let stem = Shape(of: word, without: 1)
            if stem.measure > 1 || (stem.measure == 1 && !stem.endsInShortSyllable) { word.removeLast() }
        }
        if word.last == "l" {
            let whole = Shape(of: word)
            if whole.measure > 1, whole.endsInDoubleConsonant { word.removeLast() }
        }
    }
}
