package import GraphModel
package import Storage

/// How one connection wants to see values that have several forms.
package struct ValueForm: Sendable, Equatable {
    /// Whether entities have ids of the kind string beside the numbers: from version 5 on.
    package var hasElementIDs = true
    /// Whether dates with a time zone are instants: from version 5 on, and before for clients that can.
    package var usesUTC = true

    package init(hasElementIDs: Bool = true, usesUTC: Bool = true) {
        self.hasElementIDs = hasElementIDs
        self.usesUTC = usesUTC
    }
}

extension PackStreamWriter {
    /// Writes any value; entities as the transaction sees them, and as null without one.
    package mutating func value(_ value: Value, _ form: ValueForm, in transaction: Transaction?) {
        switch value {
        case .null: null()
        case .boolean(let boolean): self.value(boolean)
        case .integer(let number): self.value(number)
        case .float(let number): self.value(number)
        case .string(let text): string(text.text)
        case .bytes(let bytes): data(bytes.bytes)
        case .temporal(let temporal): self.temporal(temporal.content, form)
        case .point(let point): self.point(point)
        case .list(let list):
            self.list(count: list.elements.count)
            for element in list.elements { self.value(element, form, in: transaction) }
        case .map(let map):
            self.map(count: map.entries.count)
            for (key, element) in map.entries {
                string(key)
                self.value(element, form, in: transaction)
            }
        case .node(let id): if let transaction { node(id, form, in: transaction) } else { null() }
        case .relationship(let id): if let transaction { relationship(id, form, in: transaction) } else { null() }
        case .path(let path): if let transaction { self.path(path, form, in: transaction) } else { null() }
        }
    }

    // MARK: Entities

    /// As `elementId()` gives it; negative for what exists only in this result.
    private mutating func elementID(_ id: UInt64) { string(String(Int64(bitPattern: id))) }

    private mutating func number(_ id: UInt64) { value(Int64(bitPattern: id)) }

    private mutating func properties(
        _ properties: [(key: TokenID, value: Value)], _ form: ValueForm, in transaction: Transaction
    ) {
        map(count: properties.count)
        for (key, value) in properties {
            string(transaction.name(.propertyKey, key))
            self.value(value, form, in: transaction)
        }
    }

    /// A node that the transaction has deleted has neither labels nor properties.
    private mutating func node(_ id: NodeID, _ form: ValueForm, in transaction: Transaction) {
        structure(0x4E, fieldCount: form.hasElementIDs ? 4 : 3)
        number(id.rawValue)
        let labels = transaction.labels(of: id)
        list(count: labels.count)
        for label in labels { string(transaction.name(.label, label)) }
        properties(transaction.properties(ofNode: id), form, in: transaction)
        if form.hasElementIDs { elementID(id.rawValue) }
    }

    private mutating func relationship(_ id: RelationshipID, _ form: ValueForm, in transaction: Transaction) {
        guard let record = transaction.relationshipOrDeleted(id) else { return null() }
        structure(0x52, fieldCount: form.hasElementIDs ? 8 : 5)
        number(id.rawValue)
        number(record.start.rawValue)
        number(record.end.rawValue)
        string(transaction.name(.relationshipType, record.type))
        properties(transaction.properties(ofRelationship: id), form, in: transaction)
        if form.hasElementIDs {
            elementID(id.rawValue)
            elementID(record.start.rawValue)
            elementID(record.end.rawValue)
        }
    }

    /// Each node and relationship once, and then the walk over them: the number of a relationship from 1, negative when it
    /// is walked against its direction, and the number of a node from 0, for every step.
    private mutating func path(_ path: Path, _ form: ValueForm, in transaction: Transaction) {
        let nodes = Numbered(path.nodes)
        let relationships = Numbered(path.relationships)
        structure(0x50, fieldCount: 3)
        list(count: nodes.distinct.count)
        for node in nodes.distinct { self.node(node, form, in: transaction) }
        list(count: relationships.distinct.count)
        for id in relationships.distinct {
            structure(0x72, fieldCount: form.hasElementIDs ? 4 : 3)
            number(id.rawValue)
            string(transaction.relationshipOrDeleted(id).map { transaction.name(.relationshipType, $0.type) } ?? "")
            properties(transaction.properties(ofRelationship: id), form, in: transaction)
            if form.hasElementIDs { elementID(id.rawValue) }
        }
        list(count: 2 * path.relationships.count)
        for (index, id) in path.relationships.enumerated() {
            let isForward = transaction.relationshipOrDeleted(id)?.start == path.nodes[index]
            let number = Int64(relationships.numbers[index]) + 1
            value(isForward ? number : -number)
            value(Int64(nodes.numbers[index + 1]))
        }
    }

    private struct Numbered<ID: Hashable> {
        private(set) var distinct: [ID] = []
        /// Of each element its place among the distinct ones.
        private(set) var numbers: [Int] = []

        init(_ ids: [ID]) {
            var known: [ID: Int] = [:]
            for id in ids {
                if known[id] == nil {
                    known[id] = distinct.count
                    distinct.append(id)
                }
                numbers.append(known[id] ?? 0)
            }
        }
    }

    // MARK: Dates, times, places

    private mutating func structure(_ structure: ValueStructure) {
        self.structure(structure.rawValue, fieldCount: UInt8(structure.fieldCount))
    }

    private mutating func temporal(_ temporal: Temporal, _ form: ValueForm) {
        switch temporal {
        case .date(let days):
            structure(.date)
            value(days)
        case .localTime(let nanoseconds):
            structure(.localTime)
            value(nanoseconds)
        case .time(let nanoseconds, let offset):
            structure(.time)
            value(nanoseconds)
            value(Int64(offset))
        case .localDateTime(let seconds, let nanoseconds):
            structure(.localDateTime)
            value(seconds)
            value(Int64(nanoseconds))
        case .dateTime(let seconds, let nanoseconds, let offset, let zone):
            if zone == nil {
                structure(form.usesUTC ? .offsetInstant : .offsetDateTime)
            } else {
                structure(form.usesUTC ? .zonedInstant : .zonedDateTime)
            }
            value(form.usesUTC ? seconds : seconds + Int64(offset))
            value(Int64(nanoseconds))
            if let zone { string(zone) } else { value(Int64(offset)) }
        case .duration(let months, let days, let seconds, let nanoseconds):
            structure(.duration)
            value(months)
            value(days)
            value(seconds)
            value(Int64(nanoseconds))
        }
    }

    private mutating func point(_ point: PointValue) {
        structure(point.system.dimensionCount == 2 ? .point : .point3D)
        value(Int64(point.system.rawValue))
        for coordinate in point.coordinates { value(coordinate) }
    }
}
