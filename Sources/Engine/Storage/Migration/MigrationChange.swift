internal import FileSystem
package import GraphModel

/// One change that a ``Migration`` brings. Entities have the ids of the source, and names are spelt out.
package enum MigrationChange: Sendable {
    package typealias Properties = [(key: String, value: Value)]

    /// An index or a constraint.
    package struct Rule: Sendable {
        package let name: String
        let kind: SchemaRule.Kind
        let entity: SchemaRule.EntityKind
        /// Labels or types; several only in a search index.
        let tokens: [String]
        let keys: [String]
        let variant: SchemaVariant

        package init(
            _ kind: SchemaRule.Kind, name: String, _ entity: SchemaRule.EntityKind, tokens: [String], keys: [String],
            variant: SchemaVariant = .plain
        ) {
            self.kind = kind
            self.name = name
            self.entity = entity
            self.tokens = tokens
            self.keys = keys
            self.variant = variant
        }
    }

    case createNode(UInt64, labels: [String], Properties)
    /// With all of its labels, if they have changed. Null removes a property.
    case changeNode(UInt64, labels: [String]?, Properties)
    case deleteNode(UInt64)
    case createRelationship(UInt64, type: String, start: UInt64, end: UInt64, Properties)
    case changeRelationship(UInt64, Properties)
    case deleteRelationship(UInt64)
    case createRule(Rule)
    /// Does nothing if there is none of this name.
    case dropRule(name: String)
    /// Deletes a part of what an earlier copy has brought. Its sender repeats that until the database is empty.
    case clearPart
}

// The encoding is in `docs/internals/formats/migration.md`.
extension MigrationChange {
    private enum Tag: UInt8 {
        case createNode = 1
        case changeNode, deleteNode, createRelationship, changeRelationship, deleteRelationship
        case createRule, dropRule, clearPart
    }

    func encode(into writer: inout ByteWriter) {
        func begin(_ tag: Tag, _ id: UInt64) {
            writer.write(tag.rawValue)
            writer.write(id)
        }
        switch self {
        case .createNode(let id, let labels, let properties):
            begin(.createNode, id)
            writer.write(names: labels)
            writer.write(properties: properties)
        case .changeNode(let id, let labels, let properties):
            begin(.changeNode, id)
            writer.write(labels != nil)
            if let labels { writer.write(names: labels) }
            writer.write(properties: properties)
        case .deleteNode(let id): begin(.deleteNode, id)
        case .createRelationship(let id, let type, let start, let end, let properties):
            begin(.createRelationship, id)
            writer.write(string: type)
            writer.write(start)
            writer.write(end)
            writer.write(properties: properties)
        case .changeRelationship(let id, let properties):
            begin(.changeRelationship, id)
            writer.write(properties: properties)
        case .deleteRelationship(let id): begin(.deleteRelationship, id)
        case .createRule(let rule):
            writer.write(Tag.createRule.rawValue)
            rule.encode(into: &writer)
        case .dropRule(let name):
            writer.write(Tag.dropRule.rawValue)
            writer.write(string: name)
        case .clearPart: writer.write(Tag.clearPart.rawValue)
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let number: UInt8 = try reader.read()
        switch Tag(rawValue: number) {
        case nil: throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no tag of a change")
        case .createNode:
            self = .createNode(try reader.readID(), labels: try reader.readNames(), try reader.readProperties())
        case .changeNode:
            let id = try reader.readID()
            let labels = try reader.readBool() ? try reader.readNames() : nil
            self = .changeNode(id, labels: labels, try reader.readProperties())
        case .deleteNode: self = .deleteNode(try reader.readID())
        case .createRelationship:
            self = .createRelationship(
                try reader.readID(), type: try reader.readString(), start: try reader.readID(),
                end: try reader.readID(), try reader.readProperties())
        case .changeRelationship: self = .changeRelationship(try reader.readID(), try reader.readProperties())
        case .deleteRelationship: self = .deleteRelationship(try reader.readID())
        case .createRule: self = .createRule(try Rule(&reader))
        case .dropRule: self = .dropRule(name: try reader.readString())
        case .clearPart: self = .clearPart
        }
    }
}

extension MigrationChange.Rule {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(string: name)
        writer.write(kind.rawValue)
        writer.write(entity.rawValue)
        writer.write(names: tokens)
        writer.write(names: keys)
        writer.write(variant.propertyType?.rawValue ?? 0)
        writer.write(string: variant.indexType)
        writer.write(properties: variant.config)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let name = try reader.readString()
        let kind = SchemaRule.Kind(rawValue: try reader.read())
        let entity = SchemaRule.EntityKind(rawValue: try reader.read())
        let tokens = try reader.readNames()
        let keys = try reader.readNames()
        let types = PropertyType(rawValue: try reader.read())
        let indexType = try reader.readString()
        let config = try reader.readProperties()
        let variant =
            types.rawValue == 0 ? try? SchemaVariant(indexType: indexType, config: config) : .propertyType(types)
        guard let kind, let entity, let variant, tokens.count == 1 || variant.isSearch && !tokens.isEmpty,
            variant == .plain || kind == (variant.propertyType == nil ? .index : .existence)
        else { throw MalformedBytes(offset: start, detail: "this is no index and no constraint") }
        self.init(kind, name: name, entity, tokens: tokens, keys: keys, variant: variant)
    }
}

extension ByteWriter {
    fileprivate mutating func write(names: [String]) {
        write(UInt32(names.count))
        for name in names { write(string: name) }
    }

    fileprivate mutating func write(properties: MigrationChange.Properties) {
        write(UInt32(properties.count))
        for (key, value) in properties {
            write(string: key)
            write(!value.isNull)
            if !value.isNull { ValueCodec.encode(value, into: &self) }
        }
    }
}

extension ByteReader {
    fileprivate mutating func readID() throws(MalformedBytes) -> UInt64 {
        let id: UInt64 = try read()
        guard id < Manifest.idLimit else {
            throw MalformedBytes(offset: offset - 8, detail: "id \(id) is not below \(Manifest.idLimit)")
        }
        return id
    }

    fileprivate mutating func readNames() throws(MalformedBytes) -> [String] {
        var names: [String] = []
        for _ in 0..<(try readCount(minimumByteCountOfElement: 4)) { names.append(try readString()) }
        return names
    }

    fileprivate mutating func readProperties() throws(MalformedBytes) -> MigrationChange.Properties {
        var properties: MigrationChange.Properties = []
        for _ in 0..<(try readCount(minimumByteCountOfElement: 5)) {
            let key = try readString()
            properties.append((key, try readBool() ? try ValueCodec.decode(&self) : .null))
        }
        return properties
    }
}
