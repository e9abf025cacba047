/// Adds up the memory of something that is being built, and asks for room before it is taken.
package struct GrowthMeter {
    /// Gets the total so far. It throws to refuse that, or to cancel the work.
    package typealias RequireRoom = (_ byteCount: Int) throws(GraphError) -> Void

    /// It asks again after so many more bytes.
    private static let stepByteCount = 64 << 10

    private let requireRoom: RequireRoom?
    private var byteCount = 0
    private var askAt: Int

    /// - Parameter requireRoom: nil admits everything.
    package init(_ requireRoom: RequireRoom? = nil) {
        self.requireRoom = requireRoom
        askAt = requireRoom == nil ? .max : Self.stepByteCount
    }

    /// Adds to what a reservation has already.
    package init(growing reservation: MemoryReservation) {
        let before = reservation.byteCount
        self.init { byteCount throws(GraphError) in try reservation.resize(to: addSaturating(before, byteCount)) }
    }

    package mutating func add(_ count: Int) throws(GraphError) {
        byteCount = addSaturating(byteCount, count)
        guard byteCount >= askAt else { return }
        try requireRoom?(byteCount)
        askAt = addSaturating(byteCount, Self.stepByteCount)
    }
}

/// What the parts of a decoded value take from the allocator, in bytes, roughly.
package enum ValueFootprint {
    package static var element: Int { MemoryLayout<Value>.stride }
    /// An entry of a map: its key and its value.
    package static var entry: Int { MemoryLayout<String>.stride + element }
    /// A list or a map without its content: the object, and the header of its array.
    package static var container: Int { 112 }
    /// The object around a string, a date or a point.
    package static var object: Int { 48 }

    /// Short strings need no memory of their own.
    package static func text(byteCount: Int) -> Int { byteCount <= 15 ? 0 : byteCount + 48 }
}
