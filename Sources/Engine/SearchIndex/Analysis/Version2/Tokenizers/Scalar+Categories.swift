/// The kinds of characters that several tokenizers ask for.
extension Unicode.Scalar {
    var isASCIILetter: Bool { ("a"..."z").contains(self) || ("A"..."Z").contains(self) }

    var isASCIIDigit: Bool { ("0"..."9").contains(self) }

    var isASCIIAlphanumeric: Bool { isASCIILetter || isASCIIDigit }

    /// Whether its general category is one of the letters.
    var isLetter: Bool {
        if isASCII { return isASCIILetter }
        switch properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter: return true
        default: return false
        }
    }

    /// Whether this version of Unicode has it.
    func isAssigned(inUnicode version: Unicode.Version) -> Bool {
        guard let age = properties.age else { return false }
        return age <= version
    }
}
