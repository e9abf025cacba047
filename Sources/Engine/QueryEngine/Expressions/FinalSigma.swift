extension String {
    /// The text with ς for each Σ that ends a word. `lowercased()` treats each character alone, and would give σ.
    ///
    /// - Source: the condition Final_Sigma in The Unicode Standard, section 3.13.
    var withFinalSigmas: String {
        let capital: Unicode.Scalar = "\u{3A3}"
        let firstByteOfCapital: UInt8 = 0xCE
        guard utf8.contains(firstByteOfCapital) else { return self }
        let scalars = unicodeScalars
        var result = UnicodeScalarView()
        var followsLetter = false
        for index in scalars.indices {
            let scalar = scalars[index]
            var isFinal = false
            if scalar == capital, followsLetter {
                let next = scalars[index...].dropFirst().first { !$0.properties.isCaseIgnorable }
                isFinal = next?.properties.isCased != true
            }
            result.append(isFinal ? "\u{3C2}" : scalar)
            if !scalar.properties.isCaseIgnorable { followsLetter = scalar.properties.isCased }
        }
        return String(result)
    }
}
