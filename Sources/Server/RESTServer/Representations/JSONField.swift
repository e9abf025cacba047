internal import JSON

internal import JSON

/// One member of a JSON object: its name, its meaning and how its value comes from the subject. Absent values are null.
struct JSONField<Subject>: Sendable {
    let name: String
    /// A sentence in Markdown, for the manual and the API's description.
    let meaning: String
    /// The value's part of an OpenAPI schema, without a description.
    let schema: String
    private let writeValue: @Sendable (Subject, inout JSONWriter) -> Void

    private init(
        _ name: String, _ meaning: String, schema: String,
        _ writeValue: @escaping @Sendable (Subject, inout JSONWriter) -> Void
    ) {
        self.name = name
        self.meaning = meaning
        self.schema = schema
        self.writeValue = writeValue
    }

    func write(_ subject: Subject, to json: inout JSONWriter) {
        json.key(name)
        writeValue(subject, &json)
    }

    static func text(_ name: String, _ meaning: String, _ value: @escaping @Sendable (Subject) -> String?) -> Self {
        Self(name, meaning, schema: #""type": ["string", "null"]"#) { subject, json in
            if let text = value(subject) { json.string(text) } else { json.null() }
        }
    }

    static func number(_ name: String, _ meaning: String, _ value: @escaping @Sendable (Subject) -> UInt64?) -> Self {
        Self(name, meaning, schema: #""type": ["integer", "null"]"#) { subject, json in
            if let number = value(subject) { json.value(number) } else { json.null() }
        }
    }

    static func flag(_ name: String, _ meaning: String, _ value: @escaping @Sendable (Subject) -> Bool) -> Self {
        Self(name, meaning, schema: #""type": "boolean""#) { subject, json in json.value(value(subject)) }
    }

    static func numbers(_ name: String, _ meaning: String, _ value: @escaping @Sendable (Subject) -> [UInt64]) -> Self {
        Self(name, meaning, schema: #""type": "array", "items": {"type": "integer"}"#) { subject, json in
            json.beginList()
            for number in value(subject) { json.value(number) }
            json.endList()
        }
    }

    static func object<Part>(
        _ name: String, _ meaning: String, _ fields: [JSONField<Part>],
        _ value: @escaping @Sendable (Subject) -> Part?
    ) -> Self {
        Self(name, meaning, schema: #""type": ["object", "null"], \#(fields.properties())"#) { subject, json in
            if let part = value(subject) { json.object(part, fields) } else { json.null() }
        }
    }

    static func list<Part>(
        _ name: String, _ meaning: String, _ fields: [JSONField<Part>],
        _ value: @escaping @Sendable (Subject) -> [Part]
    ) -> Self {
        Self(name, meaning, schema: #""type": "array", "items": {"type": "object", \#(fields.properties())}"#) {
            subject, json in json.list(value(subject), fields)
        }
    }
}

extension JSONWriter {
    mutating func object<Subject>(_ subject: Subject, _ fields: [JSONField<Subject>]) {
        beginObject()
        for field in fields { field.write(subject, to: &self) }
        endObject()
    }

    mutating func list<Subject>(_ subjects: [Subject], _ fields: [JSONField<Subject>]) {
        beginList()
        for subject in subjects { object(subject, fields) }
        endList()
    }
}

extension Array {
    /// Of an object with these fields, what stands in an OpenAPI schema beside its type.
    func properties<Subject>() -> String where Element == JSONField<Subject> {
        let properties = map { field in
            var meaning = JSONWriter(.compact)
            meaning.string(field.meaning)
            return
                "\"\(field.name)\": {\(field.schema), \"description\": \(String(decoding: meaning.bytes, as: UTF8.self))}"
        }
        return "\"properties\": {\(properties.joined(separator: ", "))}"
    }
}
