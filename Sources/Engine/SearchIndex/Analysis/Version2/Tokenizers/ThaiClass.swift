/// The part that a character plays in Java's word rules for the Thai locale.
enum ThaiClass {
    /// What the words of the dictionary are made of.
    case thai
    case letter, digit, han, hiragana, katakana
    /// A sound mark of both Hiragana and Katakana.
    case kanaMark
    case midWord, midNumber, midWordOrNumber, beforeNumber, afterNumber
    /// Between letters, between digits and before a number.
    case fullStop
    /// Ends a word of an Indic script.
    case danda
    /// Belongs to the character before it.
    case ignored
    case other

    init(_ scalar: Unicode.Scalar) {
        switch scalar {
        case "a"..."z", "A"..."Z": self = .letter
        case "\u{E01}"..."\u{E2E}", "\u{E30}"..."\u{E3A}", "\u{E40}"..."\u{E44}", "\u{E47}"..."\u{E4E}": self = .thai
        case "々", "\u{4E00}"..."\u{9FA5}", "\u{F900}"..."\u{FA2D}": self = .han
        case "ぁ"..."ゔ": self = .hiragana
        case "ァ"..."ヺ": self = .katakana
        case "\u{3099}"..."\u{309C}": self = .kanaMark
        case "\u{AD}", "‧": self = .midWord
        case ",", "\u{66B}": self = .midNumber
        case "\"", "'": self = .midWordOrNumber
        case ".": self = .fullStop
        case "#": self = .beforeNumber
        case "%", "&", "¢", "\u{66A}", "‰", "‱": self = .afterNumber
        case "।", "॥": self = .danda
        default: self.init(scalar.properties.generalCategory)
        }
    }

    private init(_ category: Unicode.GeneralCategory) {
        switch category {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .spacingMark:
            self = .letter
        case .decimalNumber, .letterNumber, .otherNumber: self = .digit
        case .dashPunctuation: self = .midWord
        case .currencySymbol: self = .beforeNumber
        case .nonspacingMark, .enclosingMark, .format: self = .ignored
        default: self = .other
        }
    }

    var joinsLetters: Bool { self == .midWord || self == .midWordOrNumber || self == .fullStop }

    var joinsDigits: Bool { self == .midNumber || self == .midWordOrNumber || self == .fullStop }
}
