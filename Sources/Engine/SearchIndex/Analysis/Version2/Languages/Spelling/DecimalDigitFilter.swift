/// Replaces the decimal digits of every script by those of ASCII.
struct DecimalDigitFilter: TokenFilter {
    func apply(to word: inout Word) -> Bool {
        for index in word.indices where !word[index].isASCII {
            let properties = word[index].properties
            guard properties.generalCategory == .decimalNumber, let digit = properties.numericValue else { continue }
            word[index] = Unicode.Scalar(UInt8(ascii: "0") + UInt8(digit))
        }
        return true
    }
}
