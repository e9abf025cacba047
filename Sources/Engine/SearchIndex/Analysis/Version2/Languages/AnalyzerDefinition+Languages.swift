extension AnalyzerDefinition {
    /// One for each language but English and Thai.
    static let languages: [Self] = []
}
