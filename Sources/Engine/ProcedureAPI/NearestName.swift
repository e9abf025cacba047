internal import LuceneQuery

extension [String] {
    /// The name with the least edit distance, if that is small.
    ///
    /// - Parameter distanceMaximum: nil for a third of its length.
    package func nearest(to name: String, atMost distanceMaximum: Int? = nil) -> String? {
        let wanted = [Unicode.Scalar](name.lowercased().unicodeScalars)
        let limit = distanceMaximum ?? Swift.max(2, wanted.count / 3)
        return compactMap { known in
            FuzzyTerm.distance([Unicode.Scalar](known.lowercased().unicodeScalars), wanted, atMost: limit)
                .map { (distance: $0, name: known) }
        }.min { $0 < $1 }?.name
    }
}
