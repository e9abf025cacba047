/// Turns the decimal digits of every script into those of ASCII.
struct DigitFoldingFilter: TokenFilter {
    func apply(to word: inout Word) -> Bool {
        for index in word.indices where !word[index].isASCII {
            let properties = word[index].properties
            guard properties.generalCategory == .decimalNumber, let value = properties.numericValue else { continue }
            word[index] = Unicode.Scalar(UInt8(ascii: "0") + UInt8(value))
        }
        return true
    }
}
