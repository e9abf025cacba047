internal import GraphModel

// For clients that rely on details of Neo4j 5.
extension Settings {
    enum ElementIDForm: String { case number, neo4j }
    enum HTTPStatuses: String { case specific, neo4j }
    enum Compatibility: String { case martlet, neo4j }
    enum Language: String {
        case cypher5 = "CYPHER_5"
        case cypher25 = "CYPHER_25"
    }

    static let compatibility: Setting<Compatibility> = Setting(
        "martlet.compatibility", default: "martlet", allowed: "martlet or neo4j; the same on all members of a cluster",
        "With neo4j, Martlet behaves as Neo4j 5 where its own default differs. A setting for one such difference still counts",
        parse: { Compatibility(rawValue: $0.lowercased()) })
    static let defaultLanguage: Setting<Language> = Setting(
        "db.query.default_language", default: "CYPHER_5",
        allowed: "CYPHER_5 or CYPHER_25; the same on all members of a cluster",
        "The language of a client's statement of openCypher that has no prefix such as CYPHER 25",
        parse: { Language(rawValue: $0.uppercased()) })
    package static let databaseName = Setting<String>(
        "initial.dbms.default_database", default: "neo4j",
        allowed: "up to 63 letters, digits, dots, dashes and underscores, but not system or manage",
        "The name of the default database; clients may also say neo4j",
        parse: { text in
            let name = text.lowercased()
            let isPlain = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
            return isPlain && (1...63).contains(name.count) && name != "system" && name != "manage" ? name : nil
        })
    static let elementIDForm = Setting<ElementIDForm>(
        "martlet.element_ids", default: "number", allowed: "number or neo4j; the same on all members of a cluster",
        "Whether an element id is the entity's number, or has Neo4j's form 4:UUID:number, which its Java client of the Query API needs",
        parse: { ElementIDForm(rawValue: $0.lowercased()) })
    static let queryAPIStatuses = Setting<HTTPStatuses>(
        "martlet.query_api.http_statuses", default: "specific", allowed: "specific or neo4j",
        "With neo4j the Query API gives 400 to client errors and transient errors, in place of 403, 409, 503 and others",
        parse: { HTTPStatuses(rawValue: $0.lowercased()) })
    static let lookupIndexes = Setting<Bool>(
        "martlet.schema.list_lookup_indexes", default: "false", allowed: "true or false",
        "Whether SHOW INDEXES has the two LOOKUP rows of a new Neo4j database; labels and types are indexed in any case",
        parse: Parse.boolean)
    static let csvBackslashEscapes = Setting<Bool>(
        "dbms.import.csv.legacy_quote_escaping", default: "false", allowed: "true or false",
        "Whether a backslash escapes a quote or a backslash in a quoted field of LOAD CSV, as it does by default in Neo4j",
        parse: Parse.boolean)
}

extension Configuration {
    /// With `martlet.compatibility=neo4j`, gives Neo4j's values to the settings that nobody has named.
    mutating func applyCompatibility() {
        guard value(Settings.compatibility) == .neo4j else { return }
        let ofNeo4j = [
            Settings.elementIDForm.name: "neo4j",
            Settings.isolation.name: "read_committed",
            Settings.lookupIndexes.name: "true",
            Settings.separateBatches.name: "true",
            Settings.writesNeedEveryLabel.name: "true",
            Settings.csvBackslashEscapes.name: "true",
        ]
        for (key, text) in ofNeo4j where entries[key] == nil {
            entries[key] = Entry(text: text, source: "\(Settings.compatibility.name)=neo4j")
        }
    }

    /// Puts into force what holds for the whole process.
    func applyFormsOfValues() {
        if value(Settings.compatibility) == .neo4j { ListValue.setVectorsApart() }
        if value(Settings.elementIDForm) == .neo4j { ElementID.useNeo4jForm() }
    }
}
