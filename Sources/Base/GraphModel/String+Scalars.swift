// `replacing` and `split` of the standard library work on grapheme clusters, so they miss a quote or separator that joins
// its neighbour: one before U+0301, or after U+0600. Parsers read bytes and do see it. Quote and split with these.
extension StringProtocol {
    /// The text with each occurrence of a scalar replaced.
    package func replacingScalar(_ scalar: Unicode.Scalar, with replacement: String) -> String {
        parts(separatedBy: scalar, omittingEmpty: false).joined(separator: replacement)
    }

    /// The parts between the occurrences of a scalar.
    package func parts(separatedBy separator: Unicode.Scalar, omittingEmpty: Bool = true) -> [String] {
        unicodeScalars.split(separator: separator, omittingEmptySubsequences: omittingEmpty).map { String(scalars: $0) }
    }
}

extension String {
    package init(scalars: some Sequence<Unicode.Scalar>) {
        self.init(String.UnicodeScalarView(scalars))
    }
}
