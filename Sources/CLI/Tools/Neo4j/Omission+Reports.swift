internal import JSON
internal import Neo4jStore

// What the summaries of all imports from Neo4j share.
extension Omission {
    init(database name: String) {
        self.init("the database \(name)", why: "import it into a store of its own, with --database")
    }

    init(ofKindThatIsLacking entry: SchemaEntry) {
        self.init(entry.description, why: "Martlet does not have this kind")
    }

    /// The last lines of a summary.
    static func lines(_ omissions: [Omission], beside: [Omission]) -> [String] {
        let lines = (omissions + beside).map { "LEFT OUT        \($0.what): \($0.why)" }
        guard omissions.isEmpty else { return lines }
        return lines + [beside.isEmpty ? "nothing was left out" : "the database itself is complete"]
    }

    static func write(_ omissions: [Omission], beside: [Omission], into json: inout JSONWriter) {
        for (key, list) in [("left_out", omissions), ("left_beside", beside)] {
            json.objects(key, list) { omission, json in
                json.field("what", omission.what)
                json.field("why", omission.why)
            }
        }
    }
}

extension JSONWriter {
    /// A field with a list of objects.
    mutating func objects<Element>(_ name: String, _ elements: [Element], _ fields: (Element, inout JSONWriter) -> Void)
    {
        key(name)
        beginList()
        for element in elements {
            beginObject()
            fields(element, &self)
            endObject()
        }
        endList()
    }
}

extension String {
    /// Names come from Neo4j, and must not steer a terminal.
    var printable: String {
        String(String.UnicodeScalarView(unicodeScalars.map { $0.properties.generalCategory == .control ? "?" : $0 }))
    }
}
