/// A set of Unicode scalars.
struct CharacterSet {
    private var ranges: [ClosedRange<UInt32>] = []
    private var properties: [CharacterProperty] = []
    private var parts: [CharacterSet] = []
    private var intersected: [CharacterSet] = []
    private var isNegated = false
    private var foldsCase = false
    private var foldsUnicode = false

    static let digit = CharacterSet([48...57])
    static let space = CharacterSet([9...13, 32...32])
    static let word = CharacterSet([48...57, 65...90, 95...95, 97...122])
    private static let horizontalRanges: [ClosedRange<UInt32>] = [
        9...9, 32...32, 0xA0...0xA0, 0x1680...0x1680, 0x180E...0x180E, 0x2000...0x200A, 0x202F...0x202F,
        0x205F...0x205F, 0x3000...0x3000,
    ]
    static let horizontalSpace = CharacterSet(horizontalRanges)
    static let verticalSpace = CharacterSet([10...13, 0x85...0x85, 0x2028...0x2029])
    private static let lineEnds = CharacterSet([10...10, 13...13, 0x85...0x85, 0x2028...0x2029])

    init(_ ranges: [ClosedRange<UInt32>] = []) { self.ranges = ranges }

    init(of property: CharacterProperty) { properties = [property] }

    /// The characters that an instruction reads; nil for an instruction that reads none.
    init?(readBy instruction: RegularExpression.Instruction) {
        switch instruction {
        case .scalar(let scalar): self = CharacterSet([scalar...scalar])
        case .set(let set): self = set
        case .any(let includingNewlines): self = includingNewlines ? CharacterSet([]).negated : Self.lineEnds.negated
        default: return nil
        }
    }

    static func isLineEnd(_ scalar: UInt32) -> Bool {
        scalar == 10 || scalar == 13 || scalar == 0x85 || scalar == 0x2028 || scalar == 0x2029
    }

    mutating func insert(_ range: ClosedRange<UInt32>) { ranges.append(range) }
    mutating func insert(_ other: CharacterSet) { parts.append(other) }
    mutating func formIntersection(_ other: CharacterSet) { intersected.append(other) }

    var negated: CharacterSet {
        var result = self
        result.isNegated.toggle()
        return result
    }

    /// The set together with the same letters in the other case.
    func ignoringCase(unicode: Bool) -> CharacterSet {
        var result = CharacterSet()
        result.parts = [self]
        result.foldsCase = true
        result.foldsUnicode = unicode
        return result
    }

    func contains(_ scalar: UInt32) -> Bool {
        var found =
            ranges.contains { $0.contains(scalar) } || properties.contains { $0.contains(scalar) }
            || parts.contains { $0.contains(scalar) }
        if !found && foldsCase {
            found = Self.otherCases(scalar, unicode: foldsUnicode).contains { other in
                parts.contains { $0.contains(other) }
            }
        }
        if !intersected.isEmpty { found = found && intersected.allSatisfy { $0.contains(scalar) } }
        return found != isNegated
    }

    static func otherCases(_ scalar: UInt32, unicode: Bool) -> [UInt32] {
        if scalar < 0x80 {
            if (65...90).contains(scalar) { return [scalar + 32] }
            if (97...122).contains(scalar) { return [scalar - 32] }
            return []
        }
        guard unicode, let properties = Unicode.Scalar(scalar)?.properties else { return [] }
        return [properties.lowercaseMapping, properties.uppercaseMapping].compactMap { text in
            let scalars = text.unicodeScalars
            return scalars.count == 1 ? scalars.first?.value : nil
        }
    }
}
