/// The Apache Lucene project's variant (Apache License 2.0) of Martin Porter's Snowball stemmer for Portuguese.
///
/// It removes accents first. R1, R2 and RV are Snowball's regions, each given by the index at which it begins.
struct BrazilianStemmer: StemFilter {
    /// Words of other lengths stay as they are, with their accents.
    private static let wordLengths = 3..<30

    private static let accents = Substitutions("á â ã > a; ç > c; é ê > e; í > i; ñ > n; ó ô õ > o; ú ü > u")
    private static let adverbsInR1 = SuffixRules("0 amente")
    /// A suffix that replaces itself keeps the later steps from the word. Lucene has two such rules.
    private static let derivationsInR2 = SuffixRules(
        """
        0 uciones ucion > u
        0 logias > logias
        0 logia > log
        0 encias encia > ente
        0 imentos amentos imento amento adores adoras adora ador idades idade acoes acao mente
        0 ismos ismo istas ista ezas eza avel ivel icos icas ico ica osos osas oso osa ivos ivas ivo iva
        """)
    private static let derivationsInRV = SuffixRules("0 iras ira > ir after: *e")
    private static let verbsInRV = SuffixRules(
        """
        0 assemos essemos issemos ariamos eriamos iriamos
        0 aremos eremos iremos avamos aramos eramos iramos asseis esseis isseis arieis erieis irieis
        0 armos ermos irmos iamos areis ereis ireis aveis asses esses isses astes estes istes assem essem issem
        0 ardes erdes irdes ariam eriam iriam arias erias irias
        0 aria eria iria asse esse isse aste este iste arei erei irei aram eram iram avam arem erem irem
        0 ando endo indo arao erao irao adas idas aras eras iras avas ares eres ires ados idos amos emos imos ieis
        0 ira > ira
        0 ada ida ara era iam ado ido ias ais eis ear
        0 ia ei am em ar er ir as es is eu iu ou
        """)
    private static let residuesInRV = SuffixRules(
        """
        0 gue > g
        0 cie > c
        0 os a e i o
        """)

    func stem(_ word: inout Word) {
        // The tokenizer leaves an apostrophe at the end of a Hebrew word.
        let length = word.utf16Count - (word.last == "'" ? 1 : 0)
        guard Self.wordLengths.contains(length) else { return }
        word.removeFinal("'")
        Self.accents.substitute(in: &word)
        guard word.allSatisfy(\.isBasicLetter) else { return }

        let r1 = regionAfterSyllable(of: word, from: 0)
        let r2 = regionAfterSyllable(of: word, from: r1)
        let rv = verbRegion(of: word)
        let endedInE = word.last == "e" && rv < word.count
        let hadSuffix =
            Self.adverbsInR1.apply(to: &word, from: r1) || Self.derivationsInR2.apply(to: &word, from: r2)
            || Self.derivationsInRV.apply(to: &word, from: rv) || Self.verbsInRV.apply(to: &word, from: rv)
        if !hadSuffix {
            Self.residuesInRV.apply(to: &word, from: rv)
        } else if endedInE {
            word.removeFinal("e")
        }
    }

    /// What follows the first consonant after a vowel.
    private func regionAfterSyllable(of word: Word, from start: Int) -> Int {
        guard let vowel = word[start...].firstIndex(where: \.isPlainVowel),
            let consonant = word[vowel...].firstIndex(where: { !$0.isPlainVowel })
        else { return word.count }
        return consonant + 1
    }

    /// What follows the next vowel if the second letter is a consonant, or the next consonant if the word begins with
    /// two vowels. Otherwise, or if that would be nothing, it is what follows the third letter.
    private func verbRegion(of word: Word) -> Int {
        let afterThirdLetter = 3
        let middle = word.dropFirst(2).dropLast()
        var boundary: Int?
        if !word[1].isPlainVowel {
            boundary = middle.firstIndex(where: \.isPlainVowel)
        } else if word[0].isPlainVowel {
            boundary = middle.firstIndex { !$0.isPlainVowel }
        }
        return boundary.map { $0 + 1 } ?? afterThirdLetter
    }
}
