internal import GraphModel
internal import ProcedureAPI

/// The primary code of Double Metaphone (Philips, 2000): up to four consonants as a word is spoken in American English.
///
/// The word is read from the left. The rules of each letter look at the letters around it, and say what it sounds like and
/// how many letters that sound takes. `0` stands for the sound of *th*, and `X` for that of *sh*.
struct DoubleMetaphone {
    static let function: UserFunction = UserFunction(
        "apoc.text.doubleMetaphone", [.string("value")], .string, traits: .splitsStrings,
        "For each word, a code that those share which sound alike."
    ) { context, arguments throws(GraphError) in
        // As in APOC, a letter beyond ASCII separates words too.
        let words = try arguments.string(0).unicodeScalars.split {
            !$0.isASCII || !($0.isLetter || $0.isDigit || $0 == "_")
        }
        var codes = ""
        for word in words {
            var encoder = DoubleMetaphone(String(word))
            codes += try encoder.code(context)
        }
        return .string(codes)
    }

    private typealias Sound = (code: String, letterCount: Int)

    private static let codeLength: Int = 4

    private let letters: [Unicode.Scalar]
    private var index: Int = 0
    /// Whether the spelling suggests a Slavic or Germanic word.
    private let isSlavoGermanic: Bool

    private init(_ word: String) {
        letters = Array(word.uppercased().unicodeScalars)
        isSlavoGermanic =
            letters.contains("W") || letters.contains("K")
            || zip(letters, letters.dropFirst()).contains { $0 == "C" && $1 == "Z" }
    }

    private mutating func code(_ context: any ProcedureContext) throws(GraphError) -> String {
        if begins(with: "GN", "KN", "PN", "WR", "PS") { index = 1 }
        var code = ""
        while index < letters.count, code.utf8.count < Self.codeLength {
            try context.step(1)
            let sound = nextSound
            code += sound.code
            index += sound.letterCount
        }
        return String(code.prefix(Self.codeLength))
    }

    // MARK: The letters around

    /// Whether one of some spellings stands so many letters after the current one.
    private func has(_ offset: Int, _ spellings: String...) -> Bool { stands(spellings, at: index + offset) }
    private func begins(with spellings: String...) -> Bool { stands(spellings, at: 0) }

    private func stands(_ spellings: [String], at place: Int) -> Bool {
        letters.indices.contains(place) && spellings.contains { letters[place...].starts(with: $0.unicodeScalars) }
    }

    private func isVowel(_ offset: Int) -> Bool { has(offset, "A", "E", "I", "O", "U", "Y") }
    private func isLast(_ offset: Int) -> Bool { index + offset == letters.count - 1 }
    private var isFirst: Bool { index == 0 }
    private var isDutchOrGerman: Bool { begins(with: "SCH") }

    /// A sound that also takes the next letter, if that is one of these.
    private func sound(_ code: String, absorbing next: String...) -> Sound {
        (code, stands(next, at: index + 1) ? 2 : 1)
    }

    // MARK: The rules

    private var nextSound: Sound {
        switch letters[index] {
        case "A", "E", "I", "O", "U", "Y": (isFirst ? "A" : "", 1)
        case "B": sound("P", absorbing: "B")
        case "C": soundOfC
        case "D": soundOfD
        case "F": sound("F", absorbing: "F")
        case "G": soundOfG
        case "H": (isFirst || isVowel(-1)) && isVowel(1) ? ("H", 2) : ("", 1)
        case "J": soundOfJ
        case "K": sound("K", absorbing: "K")
        case "L": sound("L", absorbing: "L")
        case "M": has(-1, "UMB") && (isLast(1) || has(2, "ER")) ? ("M", 2) : sound("M", absorbing: "M")
        case "N": sound("N", absorbing: "N")
        case "P": has(1, "H") ? ("F", 2) : sound("P", absorbing: "P", "B")
        case "Q": sound("K", absorbing: "Q")
        case "R": soundOfR
        case "S": soundOfS
        case "T": soundOfT
        case "V": sound("F", absorbing: "V")
        case "W": soundOfW
        case "X": soundOfX
        case "Z": has(1, "H") ? ("J", 2) : sound("S", absorbing: "Z")
        default: ("", 1)
        }
    }

    private var soundOfC: Sound {
        let endsGermanSyllable = index > 1 && !isVowel(-2) && has(-1, "ACH")
        if has(0, "CHIA") || endsGermanSyllable && (!has(2, "I", "E") || has(-2, "BACHER", "MACHER")) {
            return ("K", 2)
        }
        if isFirst, has(0, "CAESAR") { return ("S", 2) }
        if has(0, "CH") { return (isHardCH ? "K" : "X", 2) }
        if has(0, "CZ"), !has(-2, "WICZ") { return ("S", 2) }
        if has(1, "CIA") { return ("X", 3) }
        if has(0, "CC"), !(index == 1 && begins(with: "M")) {
            guard has(2, "I", "E", "H"), !has(2, "HU") else { return ("K", 2) }
            return (index == 1 && begins(with: "A") || has(-1, "UCCEE", "UCCES") ? "KS" : "X", 3)
        }
        if has(1, "K", "G", "Q") { return ("K", 2) }
        if has(1, "I", "E", "Y") { return ("S", 2) }
        return ("K", has(1, "C") && !has(1, "CE", "CI") ? 2 : 1)
    }

    private var isHardCH: Bool {
        if !isFirst, has(0, "CHAE") || begins(with: "MC") { return true }
        let isGreek = isFirst && has(1, "HARAC", "HARIS", "HOR", "HYM", "HIA", "HEM") && !has(0, "CHORE")
        if isGreek || isDutchOrGerman || has(-2, "ORCHES", "ARCHIT", "ORCHID") || has(2, "T", "S") { return true }
        let endsSyllable = isLast(1) || has(2, "L", "R", "N", "M", "B", "H", "F", "V", "W")
        return endsSyllable && (isFirst || has(-1, "A", "O", "U", "E"))
    }

    private var soundOfD: Sound {
        guard has(1, "G") else { return sound("T", absorbing: "T", "D") }
        return has(2, "I", "E", "Y") ? ("J", 3) : ("TK", 2)
    }

    private var soundOfG: Sound {
        if has(1, "H") { return (codeOfGH, 2) }
        if has(1, "N") {
            let isSounded = isSlavoGermanic || has(2, "EY") || index == 1 && isVowel(-1)
            return (isSounded ? "KN" : "N", 2)
        }
        if has(1, "LI"), !isSlavoGermanic { return ("KL", 2) }
        if isFirst, has(1, "Y", "ES", "EP", "EB", "EL", "EY", "IB", "IL", "IN", "IE", "EI", "ER") { return ("K", 2) }
        if has(1, "ER", "Y"), !begins(with: "DANGER", "RANGER", "MANGER"), !has(-1, "E", "I", "RGY", "OGY") {
            return ("K", 2)
        }
        if has(1, "E", "I", "Y") || has(-1, "AGGI", "OGGI") { return (isDutchOrGerman || has(1, "ET") ? "K" : "J", 2) }
        return sound("K", absorbing: "G")
    }

    private var codeOfGH: String {
        if isFirst { return has(2, "I") ? "J" : "K" }
        if !isVowel(-1) { return "K" }
        // As in Hugh, bough and Broughton.
        if has(-2, "B", "H", "D") || has(-3, "B", "H", "D") || has(-4, "B", "H") { return "" }
        // As in laugh and tough.
        if has(-1, "U"), has(-3, "C", "G", "L", "R", "T") { return "F" }
        return has(-1, "I") ? "" : "K"
    }

    private var soundOfJ: Sound {
        if has(0, "JOSE") { return (letters.count == 4 ? "H" : "J", 1) }
        let standsBetweenVowels = isVowel(-1) && !isSlavoGermanic && has(1, "A", "O")
        let touchesConsonant = has(1, "L", "T", "K", "S", "N", "M", "B", "Z") || has(-1, "S", "K", "L")
        return sound(isFirst || isLast(0) || standsBetweenVowels || !touchesConsonant ? "J" : "", absorbing: "J")
    }

    private var soundOfR: Sound {
        let isFrenchEnding = isLast(0) && !isSlavoGermanic && has(-2, "IE") && !has(-4, "ME", "MA")
        return sound(isFrenchEnding ? "" : "R", absorbing: "R")
    }

    private var soundOfS: Sound {
        if has(-1, "ISL", "YSL") { return ("", 1) }
        if isFirst, has(0, "SUGAR") { return ("X", 1) }
        if has(1, "H") { return (has(1, "HEIM", "HOEK", "HOLM", "HOLZ") ? "S" : "X", 2) }
        if has(1, "IO", "IA") { return ("S", 3) }
        if has(1, "CH") { return (has(3, "OO", "UY", "ED", "EM") ? "SK" : "X", 3) }
        if has(1, "C") { return (has(2, "I", "E", "Y") ? "S" : "SK", 3) }
        let isFrenchEnding = isLast(0) && has(-2, "AI", "OI")
        return sound(isFrenchEnding ? "" : "S", absorbing: "S", "Z")
    }

    private var soundOfT: Sound {
        if has(1, "ION", "IA", "CH") { return ("X", 3) }
        if has(1, "H", "TH") { return (has(2, "OM", "AM") || isDutchOrGerman ? "T" : "0", 2) }
        return sound("T", absorbing: "T", "D")
    }

    private var soundOfW: Sound {
        if has(1, "R") { return ("R", 2) }
        if isFirst, isVowel(1) || has(1, "H") { return ("A", 1) }
        return has(1, "ICZ", "ITZ") && !begins(with: "SCH") ? ("TS", 4) : ("", 1)
    }

    private var soundOfX: Sound {
        if isFirst { return ("S", 1) }
        let isFrenchEnding = isLast(0) && has(-2, "AU", "OU")
        return sound(isFrenchEnding ? "" : "KS", absorbing: "C", "X")
    }
}
