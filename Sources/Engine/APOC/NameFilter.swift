internal import GraphModel
internal import ProcedureAPI

/// The labels or types that the options of a procedure ask for.
struct NameFilter {
    /// Empty for all.
    private var included: Set<CodeUnitKey> = []
    private var excluded: Set<CodeUnitKey> = []

    /// Admits every name.
    init() {}

    /// - Parameters: the keys of the options with each list. APOC has several spellings for them.
    init(_ options: inout ProcedureOptions, including: [String], excluding: [String]) throws(GraphError) {
        for key in including { included.formUnion((try options.strings(key) ?? []).map(CodeUnitKey.init)) }
        for key in excluding { excluded.formUnion((try options.strings(key) ?? []).map(CodeUnitKey.init)) }
    }

    /// By the options of `apoc.meta.*`.
    static func labels(_ options: inout ProcedureOptions) throws(GraphError) -> NameFilter {
        try NameFilter(&options, including: ["includeLabels", "labels"], excluding: ["excludeLabels", "excludes"])
    }

    static func types(_ options: inout ProcedureOptions) throws(GraphError) -> NameFilter {
        try NameFilter(&options, including: ["includeRels", "rels"], excluding: ["excludeRels"])
    }

    /// Whether one of an entity's names is included, and none is excluded.
    func admits(_ names: [String]) -> Bool {
        let keys = names.map(CodeUnitKey.init)
        return (included.isEmpty || keys.contains(where: included.contains)) && !keys.contains(where: excluded.contains)
    }
}
