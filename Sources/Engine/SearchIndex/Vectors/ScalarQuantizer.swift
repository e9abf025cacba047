/// Maps each coordinate to 7 bits. All dimensions have the same step, so distances keep their proportions.
struct ScalarQuantizer {
    /// The step, then the least value of each dimension.
    let parameters: UnsafeBufferPointer<Float>

    static func codeByteCount(_ dimensionCount: Int) -> Int { (dimensionCount + 63) & ~63 }

    /// The parameters for some vectors. They are empty when near neighbours are too few steps apart to be ranked by their
    /// codes, as with few dimensions or far outliers.
    static func train(_ part: VectorPart) -> Buffer<Float> {
        let (rows, size) = (part.floats, part.dimensionCount)
        let (low, high) = (
            Buffer(repeating: Float.infinity, count: size), Buffer(repeating: -Float.infinity, count: size)
        )
        let samples = (0..<32).map { UInt32($0 * part.count / 32) }
        var nearest = samples.map { _ in UInt32.max }
        var distances = nearest
        for ordinal in 0..<UInt32(part.count) {
            let (row, lows, highs) = (rows[ordinal].assumingMemoryBound(to: Float.self), low.start, high.start)
            for index in 0..<size {
                (lows[index], highs[index]) = (min(lows[index], row[index]), max(highs[index], row[index]))
            }
            rows.distances(row, samples, count: samples.count, into: &distances)
            for index in samples.indices where distances[index] > 0 {
                nearest[index] = min(nearest[index], distances[index])
            }
        }
        let step = ((0..<size).map { high[$0] - low[$0] }.max() ?? 0) / 127
        let gap = Float(bitPattern: nearest.sorted()[samples.count / 4]).squareRoot()
        return step.isNormal && gap >= 20 * step ? Buffer([step] + (0..<size).map { low[$0] }) : Buffer()
    }

    /// Returns false when the vector is so far outside of the range that its code misleads.
    @discardableResult
    func encode(_ vector: UnsafePointer<Float>, into code: UnsafeMutablePointer<UInt8>) -> Bool {
        let scale = 1 / parameters[0]
        var error: Float = 0
        for index in 0..<parameters.count - 1 {
            let exact = (vector[index] - parameters[index + 1]) * scale
            let clamped = exact > 0 ? min(exact, 127) : 0
            code[index] = UInt8(clamped + 0.5)
            if exact != clamped { error += (exact - clamped) * (exact - clamped) }
        }
        return error <= Float(parameters.count)
    }
}
