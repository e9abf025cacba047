package import GraphModel

extension Milliseconds {
    package static func + (a: Self, b: Self) -> Self { Milliseconds(a.rawValue + b.rawValue) }
    package static func * (time: Self, factor: UInt64) -> Self { Milliseconds(time.rawValue * factor) }
    package static func / (time: Self, divisor: UInt64) -> Self { Milliseconds(time.rawValue / divisor) }

    /// Exponential back-off: twice as long for each failure, up to `doublingCountMaximum` times.
    package func doubled(_ failureCount: Int, atMost doublingCountMaximum: Int) -> Self {
        self * (1 << UInt64(min(failureCount, doublingCountMaximum)))
    }
}
