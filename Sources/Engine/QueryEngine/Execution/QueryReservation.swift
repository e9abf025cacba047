internal import GraphModel

/// The share of the memory budget that one frame has.
struct QueryReservation {
    var reservation: MemoryReservation?
    /// How much the frame may hold before the reservation has to grow.
    var coveredByteCount: Int = Frame.unreservedByteCount
    /// The stored properties that the running procedure or function has read since it last handed something on.
    var readByteCount: Int = 0
}
