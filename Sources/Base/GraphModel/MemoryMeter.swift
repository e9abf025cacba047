/// A ``MemoryReservation`` that is made only once it is needed, so that small work allocates none.
package struct MemoryMeter: Sendable {
    private let use: MemoryBudget.Use
    private let budget: MemoryBudget?
    package private(set) var reservation: MemoryReservation?
    /// Why ``admits(_:)`` has returned false.
    package private(set) var refusal: GraphError?

    /// - Parameter budget: nil counts nothing.
    package init(_ use: MemoryBudget.Use, in budget: MemoryBudget?) {
        self.use = use
        self.budget = budget
    }

    /// Throws `.memoryBudget` when there is no room.
    package mutating func resize(to count: Int) throws(GraphError) {
        if count >= MemoryReservation.granule || reservation != nil { try reserve(count) }
    }

    /// The same for code that cannot throw. After one refusal it admits nothing.
    package mutating func admits(_ count: Int) -> Bool {
        if refusal != nil { return false }
        do throws(GraphError) { try resize(to: count) } catch { refusal = error }
        return refusal == nil
    }

    /// For memory that is in use whether or not there is room.
    package mutating func force(to count: Int) {
        if count >= MemoryReservation.granule { makeReservation() }
        reservation?.force(to: count)
    }

    package mutating func release() { reservation = nil }

    private mutating func reserve(_ count: Int) throws(GraphError) {
        makeReservation()
        try reservation?.resize(to: count)
    }

    private mutating func makeReservation() {
        if reservation == nil, let budget { reservation = MemoryReservation(use, in: budget) }
    }
}
