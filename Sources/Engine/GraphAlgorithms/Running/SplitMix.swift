/// Random numbers that a seed repeats, in every release (Steele, Lea and Flood, 2014). The standard library does not promise
/// that of its shuffles and ranges.
struct SplitMix {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        let first = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
        let second = (first ^ first >> 27) &* 0x94D0_49BB_1331_11EB
        return second ^ second >> 31
    }

    /// At least 0 and below 1.
    mutating func fraction() -> Double { Double(next() >> 11) * 0x1p-53 }

    mutating func number(below end: Int) -> Int { Int(next().multipliedFullWidth(by: UInt64(end)).high) }

    /// Fisher and Yates.
    mutating func shuffle(_ places: Range<Int>, of nodes: Buffer<NodeIndex>) {
        for place in places.dropFirst() {
            let other = places.lowerBound + number(below: place - places.lowerBound + 1)
            let node = nodes[place]
            nodes[place] = nodes[other]
            nodes[other] = node
        }
    }
}
