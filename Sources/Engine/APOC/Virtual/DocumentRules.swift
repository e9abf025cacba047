internal import GraphModel
internal import ProcedureAPI

/// The options of `apoc.graph.fromDocument`: which labels, identity and properties an object of a document gets.
struct DocumentRules {
    /// An entry of `mappings`, such as `Person:Reader{!id,name,@address}`.
    struct Mapping {
        var labels: [String] = []
        /// Marked with `!`.
        var identityKeys: [String] = []
        /// Marked with `@`: objects that become properties, and no nodes.
        var flattenedKeys: Set<CodeUnitKey> = []
        /// nil for all.
        var keys: Set<CodeUnitKey>?

        init() {}

        init(_ text: String) {
            func parts(_ list: Substring, _ separator: Character) -> [String] {
                list.split(separator: separator).map { String($0).javaTrimmed }.filter { !$0.isEmpty }
            }
            labels = parts(text.prefix { $0 != "{" }, ":")
            let entries = parts(text.drop { $0 != "{" }.dropFirst().prefix { $0 != "}" }, ",")
            identityKeys = entries.filter { $0.first == "!" }.map { String($0.dropFirst()) }
            flattenedKeys = Set(entries.filter { $0.first == "@" }.map { CodeUnitKey(String($0.dropFirst())) })
            if entries.isEmpty || entries.contains("*") { return }
            keys = flattenedKeys.union((identityKeys + entries).map(CodeUnitKey.init))
        }
    }

    /// The path of an object at the top. That of an inner one adds `.` and its key.
    static let rootPath: String = "$"

    let writes: Bool
    let skipsValidation: Bool
    private let labelKey: String
    private let identityKey: String
    private let generatesIdentity: Bool
    private let mappings: [CodeUnitKey: Mapping]
    private let types: [CodeUnitKey: String]
    private let wordCase: WordCase

    init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        wordCase = WordCase(context: context)
        writes = try options.boolean("write") ?? false
        skipsValidation = try options.boolean("skipValidation") ?? false
        labelKey = try options.string("labelField") ?? "type"
        identityKey = try options.string("idField") ?? "id"
        generatesIdentity = try options.boolean("generateId") ?? true
        mappings = try Self.texts("mappings", &options).mapValues { Mapping($0) }
        types = try Self.texts("relMapping", &options)
    }

    private static func texts(_ option: String, _ options: inout ProcedureOptions) throws(GraphError) -> [CodeUnitKey:
        String]
    {
        let given = options.value(option) ?? .noOptions
        guard case .map(let map) = given else { throw options.wrong(option, "a map of strings", given) }
        return Dictionary(map.entries.map { (CodeUnitKey($0.key), $0.value.scalarText) }) { $1 }
    }

    func mapping(at path: String) -> Mapping { mappings[CodeUnitKey(path)] ?? Mapping() }

    func identityKeys(at path: String) -> [String] {
        let mapped = mapping(at: path).identityKeys
        return mapped.isEmpty ? [identityKey] : mapped
    }

    /// The object with an identity, if it has none and the options ask for one.
    func identified(_ object: MapValue, at path: String) -> MapValue {
        guard generatesIdentity, mapping(at: path).identityKeys.isEmpty, object[identityKey] == nil else {
            return object
        }
        return MapValue(object.entries + [(identityKey, .string(randomUUID()))])
    }

    func labels(of object: MapValue, at path: String) throws(GraphError) -> [String] {
        guard let own = object[labelKey], !own.isNull else { return mapping(at: path).labels }
        return try (mapping(at: path).labels + [wordCase.upperCamel(own.scalarText)]).filter { !$0.isEmpty }
    }

    func type(ofKey key: String) throws(GraphError) -> String {
        if let mapped = types[CodeUnitKey(key)] { return mapped }
        return try wordCase.constant(key)
    }

    /// What an object lacks, in APOC's words; nil if nothing.
    func problem(with object: MapValue, at path: String) -> String? {
        var missing: [String] = []
        if identityKeys(at: path).contains(where: { object[$0] == nil }) {
            missing.append("`\(identityKeys(at: path).joined(separator: ", "))` as id-field name")
        }
        if mapping(at: path).labels.isEmpty, object[labelKey] == nil {
            missing.append("`\(labelKey)` as label-field name")
        }
        if missing.isEmpty { return nil }
        let shownLengthMaximum = 200
        let shown = JSONFunctions.text(ofPlain: .map(object)).prefix(shownLengthMaximum)
        return "The object `\(shown)` must have \(missing.joined(separator: " and "))"
    }
}
