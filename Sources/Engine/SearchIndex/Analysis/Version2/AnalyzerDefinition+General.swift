extension AnalyzerDefinition {
    /// Those that stem no language but English.
    static let general: [Self] = [
        Self(
            name: "standard-no-stop-words", summary: "Words in lower case. The default.",
            filters: { _ in [LowercaseFilter()] })
    ]
}
