package import GraphModel

/// How one connection wants to see values that have several forms.
package struct ValueForm: Sendable, Equatable {
    /// Whether entities have ids of the kind string beside the numbers: from version 5 on.
    package var hasElementIDs = true
    /// Whether dates with a time zone are instants: from version 5 on, and before for clients that can.
    package var usesUTC = true
    /// From version 6 on. Before, a vector is sent as a list.
    package var hasVectors = false

    package init(hasElementIDs: Bool = true, usesUTC: Bool = true) {
        self.hasElementIDs = hasElementIDs
        self.usesUTC = usesUTC
    }
}

extension PackStreamWriter {
    /// Writes any value; nodes, relationships and paths by `writeEntity`.
    package mutating func value(
        _ value: Value, _ form: ValueForm,
        writeEntity: (inout PackStreamWriter, Value) -> Void = { writer, _ in writer.null() }
    ) {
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
            if form.hasVectors, let type = list.coordinateType {
                structure(.vector)
                data([type.rawValue])
                return data(type.pack(list.elements))
            }
            self.list(count: list.elements.count)
            for element in list.elements { self.value(element, form, writeEntity: writeEntity) }
        case .map(let map):
            self.map(count: map.entries.count)
            for (key, element) in map.entries {
                string(key)
                self.value(element, form, writeEntity: writeEntity)
            }
        case .node, .relationship, .path: writeEntity(&self, value)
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
