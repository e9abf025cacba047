/// A property of characters, such as being a letter. Its names are those of Java's regular expressions.
enum CharacterProperty: Sendable {
    /// General categories. Each has a bit, by its place in `abbreviations`.
    case categories(UInt32)
    /// Ranges in ascending order.
    case ranges([ClosedRange<UInt32>])
    case test(@Sendable (Unicode.Scalar) -> Bool)

    func contains(_ value: UInt32) -> Bool {
        guard let scalar = Unicode.Scalar(value) else { return false }
        switch self {
        case .categories(let mask): return mask >> Self.number(scalar.properties.generalCategory) & 1 == 1
        case .test(let test): return test(scalar)
        case .ranges(let ranges):
            var (low, high) = (0, ranges.count)
            while low < high {
                let middle = (low + high) / 2
                if ranges[middle].upperBound < value { low = middle + 1 } else { high = middle }
            }
            return low < ranges.count && ranges[low].contains(value)
        }
    }

    // MARK: Names

    /// The property that `\p{name}` stands for; nil when there is no such name.
    ///
    /// - Parameter usesUnicode: whether names such as `Alpha` include characters beyond ASCII, as with the flag `(?U)`.
    static func named(_ name: String, usesUnicode: Bool) -> CharacterProperty? {
        if let equal = name.firstIndex(of: "=") {
            let value = String(name[name.index(after: equal)...])
            switch name[..<equal].lowercased() {
            case "sc", "script": return script(value)
            case "blk", "block": return block(value)
            case "gc", "general_category": return category(value)
            default: return nil
            }
        }
        if name.hasPrefix("In") { return block(String(name.dropFirst(2))) }
        if name.hasPrefix("Is") {
            let name = String(name.dropFirst(2))
            return unicode[key(name)] ?? category(name) ?? posix[name] ?? script(name)
        }
        if usesUnicode, let property = unicodePOSIX[name] { return property }
        return category(name) ?? posix[name] ?? java[name]
    }

    /// The form in which names of scripts, blocks and properties are looked up. They may be written with or without
    /// blanks, `_` and `-`, and in any case.
    private static func key(_ name: String) -> String {
        name.lowercased().filter { $0 != " " && $0 != "_" && $0 != "-" }
    }

    private static func script(_ name: String) -> CharacterProperty? {
        UnicodeRanges.scripts[key(name)].map { .ranges($0) }
    }

    private static func block(_ name: String) -> CharacterProperty? {
        let key = key(name)
        // Earlier names of some blocks.
        let earlier = [
            "greek": "greekandcoptic", "cyrillicsupplementary": "cyrillicsupplement",
            "combiningmarksforsymbols": "combiningdiacriticalmarksforsymbols",
        ]
        return UnicodeRanges.blocks[earlier[key] ?? key].map { .ranges($0) }
    }

    // MARK: Categories

    private static let abbreviations = [
        "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Mc", "Me", "Nd", "Nl", "No", "Pc", "Pd", "Ps", "Pe", "Pi", "Pf", "Po",
        "Sm", "Sc", "Sk", "So", "Zs", "Zl", "Zp", "Cc", "Cf", "Cs", "Co", "Cn",
    ]

    /// The place of a category in `abbreviations`.
    private static func number(_ category: Unicode.GeneralCategory) -> UInt32 {
        switch category {
        case .uppercaseLetter: 0
        case .lowercaseLetter: 1
        case .titlecaseLetter: 2
        case .modifierLetter: 3
        case .otherLetter: 4
        case .nonspacingMark: 5
        case .spacingMark: 6
        case .enclosingMark: 7
        case .decimalNumber: 8
        case .letterNumber: 9
        case .otherNumber: 10
        case .connectorPunctuation: 11
        case .dashPunctuation: 12
        case .openPunctuation: 13
        case .closePunctuation: 14
        case .initialPunctuation: 15
        case .finalPunctuation: 16
        case .otherPunctuation: 17
        case .mathSymbol: 18
        case .currencySymbol: 19
        case .modifierSymbol: 20
        case .otherSymbol: 21
        case .spaceSeparator: 22
        case .lineSeparator: 23
        case .paragraphSeparator: 24
        case .control: 25
        case .format: 26
        case .surrogate: 27
        case .privateUse: 28
        default: 29
        }
    }

    /// A category such as `Lu`, or all categories that begin with a letter such as `L`. nil for other names.
    private static func category(_ name: String) -> CharacterProperty? {
        switch name {
        case "LC": return categories("Lu", "Ll", "Lt")
        case "LD": return categories("L", "Nd")
        case "L1": return .ranges([0...0xFF])
        case "all": return .ranges([0...0x10FFFF])
        default: return abbreviations.contains { $0 == name || $0.prefix(1) == name } ? categories(name) : nil
        }
    }

    private static func categories(_ names: String...) -> CharacterProperty {
        var mask: UInt32 = 0
        for (number, abbreviation) in abbreviations.enumerated()
        where names.contains(where: { $0 == abbreviation || $0 == abbreviation.prefix(1) }) {
            mask |= 1 << UInt32(number)
        }
        return .categories(mask)
    }

    // MARK: Other names

    /// Names after `Is`.
    private static let unicode: [String: CharacterProperty] = [
        "alphabetic": .test { $0.properties.isAlphabetic },
        "ideographic": .test { $0.properties.isIdeographic },
        "letter": categories("L"),
        "lowercase": .test { $0.properties.isLowercase },
        "uppercase": .test { $0.properties.isUppercase },
        "titlecase": categories("Lt"),
        "punctuation": categories("P"),
        "control": categories("Cc"),
        "whitespace": .test { $0.properties.isWhitespace },
        "digit": categories("Nd"),
        "hexdigit": .test { $0.properties.isHexDigit },
        "joincontrol": .test { $0.properties.isJoinControl },
        "noncharactercodepoint": .test { $0.properties.isNoncharacterCodePoint },
        "assigned": .test { $0.properties.generalCategory != .unassigned },
        "word": .test { isWord($0) },
        "emoji": .test { $0.properties.isEmoji },
        "emojipresentation": .test { $0.properties.isEmojiPresentation },
        "emojimodifier": .test { $0.properties.isEmojiModifier },
        "emojimodifierbase": .test { $0.properties.isEmojiModifierBase },
    ]

    static let digit = categories("Nd")
    static let space = CharacterProperty.test { $0.properties.isWhitespace }
    static let word = CharacterProperty.test { isWord($0) }

    private static func isWord(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.properties.isAlphabetic || scalar.properties.isJoinControl { return true }
        switch scalar.properties.generalCategory {
        case .nonspacingMark, .enclosingMark, .spacingMark, .decimalNumber, .connectorPunctuation: return true
        default: return false
        }
    }

    private static let posix: [String: CharacterProperty] = [
        "Lower": .ranges([97...122]), "Upper": .ranges([65...90]), "ASCII": .ranges([0...127]),
        "Alpha": .ranges([65...90, 97...122]), "Digit": .ranges([48...57]),
        "Alnum": .ranges([48...57, 65...90, 97...122]), "XDigit": .ranges([48...57, 65...70, 97...102]),
        "Punct": .ranges([33...47, 58...64, 91...96, 123...126]), "Graph": .ranges([33...126]),
        "Print": .ranges([32...126]), "Blank": .ranges([9...9, 32...32]), "Cntrl": .ranges([0...31, 127...127]),
        "Space": .ranges([9...13, 32...32]),
    ]

    private static let unicodePOSIX: [String: CharacterProperty] = [
        "Lower": .test { $0.properties.isLowercase }, "Upper": .test { $0.properties.isUppercase },
        "Alpha": .test { $0.properties.isAlphabetic }, "Digit": categories("Nd"),
        "Alnum": .test { $0.properties.isAlphabetic || $0.properties.generalCategory == .decimalNumber },
        "XDigit": .test { $0.properties.isHexDigit || $0.properties.generalCategory == .decimalNumber },
        "Punct": categories("P"), "Cntrl": categories("Cc"), "Space": .test { $0.properties.isWhitespace },
        "Blank": .test { $0.value == 9 || $0.properties.generalCategory == .spaceSeparator },
        "Graph": .test { isVisible($0) },
        "Print": .test { isVisible($0) || $0.properties.generalCategory == .spaceSeparator },
    ]

    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .surrogate, .unassigned: false
        default: !scalar.properties.isWhitespace
        }
    }

    /// Properties named after methods of `java.lang.Character`.
    private static let java: [String: CharacterProperty] = [
        "javaLowerCase": .test { $0.properties.isLowercase }, "javaUpperCase": .test { $0.properties.isUppercase },
        "javaTitleCase": categories("Lt"), "javaLetter": categories("L"), "javaDigit": categories("Nd"),
        "javaLetterOrDigit": categories("L", "Nd"), "javaAlphabetic": .test { $0.properties.isAlphabetic },
        "javaIdeographic": .test { $0.properties.isIdeographic }, "javaSpaceChar": categories("Z"),
        "javaMirrored": .test { $0.properties.isBidiMirrored },
        "javaISOControl": .ranges([0...0x1F, 0x7F...0x9F]),
        "javaDefined": .test { $0.properties.generalCategory != .unassigned },
        "javaWhitespace": .test { scalar in
            switch scalar.value {
            case 9...13, 0x1C...0x1F: true
            // No line may break at these characters.
            case 0xA0, 0x2007, 0x202F: false
            default: scalar.properties.isWhitespace && scalar.value != 0x85
            }
        },
    ]
}
