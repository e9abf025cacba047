/// The numbers of `rand()`, by wyrand (Wang Yi 2019). The system's generator takes a system call for each. Not for secrets.
struct FastRandom: RandomNumberGenerator {
    /// The system gives it at the first use.
    private var state: UInt64?

    mutating func next() -> UInt64 {
        let next = (state ?? .random(in: 0 ... .max)) &+ 0xA076_1D64_78BD_642F
        state = next
        let product = next.multipliedFullWidth(by: next ^ 0xE703_7ED1_A0B4_28DB)
        return product.high ^ product.low
    }
}
