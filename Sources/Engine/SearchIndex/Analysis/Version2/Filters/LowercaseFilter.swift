/// Unicode's simple mapping to lower case: one character for one, whatever stands beside it.
struct LowercaseFilter: TokenFilter {
    /// The mapping of the code points of Latin, Greek, Cyrillic and Armenian, since the standard library's is slow.
    private static let common = (0..<0x590 as Range<UInt32>).compactMap(Unicode.Scalar.init).map(lookUp)

    @inline(__always)
    static func lowercased(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        if scalar.isASCII { return ("A"..."Z").contains(scalar) ? Unicode.Scalar(UInt8(scalar.value) | 0x20) : scalar }
        return scalar.value < common.count ? common[Int(scalar.value)] : lookUp(scalar)
    }

    func apply(to word: inout Word) -> Bool {
        var scalars = word.mutableSpan
        for index in scalars.indices { scalars[index] = Self.lowercased(scalars[index]) }
        return true
    }

    private static func lookUp(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        guard scalar.properties.changesWhenLowercased else { return scalar }
        return scalar.properties.lowercaseMapping.unicodeScalars.first ?? scalar
    }
}
