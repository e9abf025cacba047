/// Random numbers that a seed repeats, in every release: SplitMix64 (Steele, Lea and Flood, 2014). The standard library does
/// not promise that of its shuffles and ranges. Not for secrets.
@usableFromInline
package struct SplitMix: Sendable {
    @usableFromInline var state: UInt64

    package init(seed: UInt64) { state = seed }

    @inlinable package mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        let first = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
        let second = (first ^ first >> 27) &* 0x94D0_49BB_1331_11EB
        return second ^ second >> 31
    }

    /// At least 0 and below 1.
    @inlinable package mutating func fraction() -> Double { Double(next() >> 11) * 0x1p-53 }

    @inlinable package mutating func number(below end: Int) -> Int {
        Int(next().multipliedFullWidth(by: UInt64(end)).high)
    }
}
