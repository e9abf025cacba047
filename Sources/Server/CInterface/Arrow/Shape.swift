internal import GraphModel

/// Infers the Arrow type of a column from its values. Cypher has no static types: any row may hold any kind.
///
/// 1. ``observe(_:)`` notes each kind that occurs, and what its values need. Containers have shapes for their parts.
/// 2. ``field(named:isExact:)`` gives each kind the plainest type that holds all of its values.
/// 3. If there are several kinds, they become the fields of a variant.
///
/// So ``ArrowBuilder`` takes every observed value. From an exact field ``ArrowColumn`` reads the same value back. Otherwise
/// integers may be floats, a missing key null, a day 24 hours, and an instant may be in UTC.
final class Shape {
    private var hasBooleans: Bool = false
    private var hasIntegers: Bool = false
    private var areIntegersExactAsFloats: Bool = true
    private var hasFloats: Bool = false
    private var hasStrings: Bool = false
    private var hasBytes: Bool = false
    /// Of the elements of all lists.
    private var elements: Shape?
    private var maps: MapShape?
    private var records: [RecordType: RecordShape] = [:]
    /// The lengths of the vectors of each type.
    private var vectorLengths: [CoordinateType: ClosedRange<Int>] = [:]

    @inline(__always)
    func observe(integer: Int64) {
        hasIntegers = true
        if integer.magnitude > 1 << (Double.significandBitCount + 1) { areIntegersExactAsFloats = false }
    }

    func observe(_ datum: Datum) {
        switch datum {
        case .null: break
        case .boolean: hasBooleans = true
        case .integer(let number): observe(integer: number)
        case .float: hasFloats = true
        case .string: hasStrings = true
        case .bytes: hasBytes = true
        case .list(let list):
            let shape = elements ?? Shape()
            elements = shape
            for element in list { shape.observe(element) }
        case .map(let entries):
            let shape = maps ?? MapShape()
            maps = shape
            shape.observe(entries)
        case .record(let type, let fields):
            if let (coordinateType, coordinates) = datum.asVector {
                return observeVector(coordinateType, lengths: coordinates.count...coordinates.count)
            }
            let shape = records[type] ?? RecordShape(type)
            records[type] = shape
            shape.observe(fields)
        }
    }

    private func observeVector(_ type: CoordinateType, lengths: ClosedRange<Int>) {
        let known = vectorLengths[type] ?? lengths
        vectorLengths[type] = min(known.lowerBound, lengths.lowerBound)...max(known.upperBound, lengths.upperBound)
    }

    /// As if this shape had also observed the values of the other.
    func merge(_ other: Shape) {
        hasBooleans = hasBooleans || other.hasBooleans
        hasIntegers = hasIntegers || other.hasIntegers
        areIntegersExactAsFloats = areIntegersExactAsFloats && other.areIntegersExactAsFloats
        hasFloats = hasFloats || other.hasFloats
        hasStrings = hasStrings || other.hasStrings
        hasBytes = hasBytes || other.hasBytes
        if let theirs = other.elements {
            elements = elements ?? Shape()
            elements?.merge(theirs)
        }
        if let theirs = other.maps {
            maps = maps ?? MapShape()
            maps?.merge(theirs)
        }
        for (type, theirs) in other.records {
            records[type] = records[type] ?? RecordShape(type)
            records[type]?.merge(theirs)
        }
        for (type, lengths) in other.vectorLengths { observeVector(type, lengths: lengths) }
    }

    func field(named name: String, isExact: Bool) -> ArrowField {
        let kinds = fieldOfEachKind(isExact: isExact)
        if kinds.count > 1 { return ArrowField(name, .structure(kinds), meaning: .variant) }
        return ArrowField(name, kinds.first?.type ?? .null, meaning: kinds.first?.meaning)
    }

    /// Each has the name that ``Datum/variantName`` gives its values.
    private func fieldOfEachKind(isExact: Bool) -> [ArrowField] {
        var kinds: [ArrowField] = []
        if hasBooleans { kinds.append(ArrowField("boolean", .boolean)) }
        if hasFloats { kinds.append(ArrowField("float", .float64)) }
        if hasStrings { kinds.append(ArrowField("string", .string(.small))) }
        if hasBytes { kinds.append(ArrowField("bytes", .binary(.small))) }
        if let elements {
            kinds.append(ArrowField("list", .list(elements.field(named: "item", isExact: isExact), .small)))
        }
        if let maps { kinds.append(ArrowField("map", maps.type(isExact: isExact))) }
        kinds += RecordType.allCases.compactMap { records[$0]?.field(isExact: isExact) }
        kinds += CoordinateType.allCases.compactMap { vectorField($0, isExact: isExact) }
        let areAllFloats = !isExact && hasFloats && kinds.count == 1 && areIntegersExactAsFloats
        if hasIntegers, !areAllFloats { kinds.insert(ArrowField("integer", .int64), at: 0) }
        return kinds
    }

    private func vectorField(_ type: CoordinateType, isExact: Bool) -> ArrowField? {
        guard let lengths = vectorLengths[type] else { return nil }
        let coordinate = ArrowField("item", ArrowType(type))
        // Parquet does not keep a null in a list of fixed length.
        let isFixed = !isExact && lengths.count == 1
        let list: ArrowType = isFixed ? .fixedList(coordinate, count: lengths.lowerBound) : .list(coordinate, .small)
        return ArrowField(type.variantName, list, meaning: .record(.vector))
    }
}

/// Maps become a struct where they have few keys, and else Arrow's map.
private final class MapShape {
    private static let fieldCountMaximum: Int = 1024

    /// In the order of their first occurrence. Empty once they cannot be the fields of a struct.
    private var keys: [(name: String, values: Shape)] = []
    private var places: [CodeUnitKey: Int] = [:]
    /// Of all values, once there are no ``keys``.
    private var values: Shape?
    private var entryCountMinimum: Int = .max

    func observe(_ entries: [(key: String, value: Datum)]) {
        entryCountMinimum = min(entryCountMinimum, entries.count)
        for (index, entry) in entries.enumerated() { shape(of: entry.key, probablyAt: index).observe(entry.value) }
    }

    func merge(_ other: MapShape) {
        entryCountMinimum = min(entryCountMinimum, other.entryCountMinimum)
        if let theirs = other.values { giveUpKeys().merge(theirs) }
        for (index, key) in other.keys.enumerated() { shape(of: key.name, probablyAt: index).merge(key.values) }
    }

    private func shape(of key: String, probablyAt index: Int) -> Shape {
        if let values { return values }
        if index < keys.count, codeUnitsEqual(keys[index].name, key) { return keys[index].values }
        if let place = places[CodeUnitKey(key)] { return keys[place].values }
        // The name of a field ends at a NUL.
        if keys.count == Self.fieldCountMaximum || key.utf8.contains(0) { return giveUpKeys() }
        places[CodeUnitKey(key)] = keys.count
        keys.append((key, Shape()))
        return keys[keys.count - 1].values
    }

    private func giveUpKeys() -> Shape {
        let all = allValues()
        values = all
        keys = []
        places = [:]
        return all
    }

    private func allValues() -> Shape { keys.reduce(into: values ?? Shape()) { $0.merge($1.values) } }

    func type(isExact: Bool) -> ArrowType {
        let hasEachMapAllKeys = entryCountMinimum == keys.count
        // Parquet has no struct without fields.
        if !keys.isEmpty, hasEachMapAllKeys || !isExact {
            return .structure(keys.map { $0.values.field(named: $0.name, isExact: isExact) })
        }
        let key = ArrowField("key", .string(.small), isNullable: false)
        return .map(key: key, value: allValues().field(named: "value", isExact: isExact))
    }
}

/// Records become a struct, unless they are dates, times or durations that a type of Arrow holds.
private final class RecordShape {
    private let type: RecordType
    private let fields: [Shape]
    private var temporals: TemporalShape = TemporalShape()

    init(_ type: RecordType) {
        self.type = type
        fields = type.fieldNames.map { _ in Shape() }
    }

    func observe(_ values: [Datum]) {
        for (shape, value) in zip(fields, values) { shape.observe(value) }
        temporals.observe(type.temporal(of: values))
    }

    func merge(_ other: RecordShape) {
        for (shape, theirs) in zip(fields, other.fields) { shape.merge(theirs) }
        temporals.merge(other.temporals)
    }

    func field(isExact: Bool) -> ArrowField {
        if let native = temporals.type(isExact: isExact) { return ArrowField(type.name, native) }
        let parts = zip(fields, type.fieldNames).map { $0.field(named: $1, isExact: isExact) }
        return ArrowField(type.name, .structure(parts), meaning: .record(type))
    }
}

extension Datum {
    var asVector: (type: CoordinateType, coordinates: [Datum])? {
        guard case .record(.vector, let fields) = self, case .list(let coordinates)? = fields.last,
            let type = fields.first?.asText.flatMap(CoordinateType.init(name:))
        else { return nil }
        return (type, coordinates)
    }

    /// The field of a variant that holds it.
    var variantName: String { asVector?.type.variantName ?? kindName }
}

extension CoordinateType {
    fileprivate var variantName: String { "vector_" + ArrowType(self).kindName }
}
