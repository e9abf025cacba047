internal import GraphModel

/// The numbers of `rand()`. The system's generator takes a system call for each, so it only gives the seed, at the first use.
/// Not for secrets.
struct FastRandom: RandomNumberGenerator {
    private var seeded: SplitMix?

    mutating func next() -> UInt64 {
        var generator = seeded ?? SplitMix(seed: .random(in: 0 ... .max))
        defer { seeded = generator }
        return generator.next()
    }
}
