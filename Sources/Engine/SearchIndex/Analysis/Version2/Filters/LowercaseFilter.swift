/// Unicode's simple mapping to lower case: one character for one, whatever stands beside it.
struct LowercaseFilter: TokenFilter {
    static func lowercased(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        if ("A"..."Z").contains(scalar) { return Unicode.Scalar(UInt8(scalar.value) | 0x20) }
        guard !scalar.isASCII, scalar.properties.changesWhenLowercased else { return scalar }
        return scalar.properties.lowercaseMapping.unicodeScalars.first ?? scalar
    }

    func apply(to word: inout Word) -> Bool {
        for index in word.indices { word[index] = Self.lowercased(word[index]) }
        return true
    }
}
