internal import CWords

extension ContiguousArray<Int32> {
    /// Writes the elements that keys index to `found`, for some rows. Stops at a key outside of the array, and at an element
    /// below `least`. Returns the row at which it stopped.
    ///
    /// - Parameters:
    ///   - keys: integers of 64 bits.
    ///   - found: likewise. They may be the keys.
    package func lookUp(
        _ keys: UnsafeRawPointer?, _ rows: Range<Int>, least: Int32 = 0, into found: UnsafeMutableRawPointer?
    ) -> Int {
        withUnsafeBufferPointer { table in
            guard let elements = table.baseAddress, let keys, let found else { return rows.lowerBound }
            return rows.lowerBound
                &+ martlet_look_up(
                    elements, table.count, least, keys.assumingMemoryBound(to: Int64.self) + rows.lowerBound,
                    rows.count,
                    found.assumingMemoryBound(to: Int64.self) + rows.lowerBound)
        }
    }
}
