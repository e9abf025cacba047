internal import GraphModel
internal import JSON

/// JSON that a client sent.
enum ClientJSON {
    private static let limits: JSONParser.Limits = {
        var limits = JSONParser.Limits()
        limits.refusesLongIntegers = true
        return limits
    }()

    /// Throws the manual's `PropertyValueException` for an integer beyond 64 bits, which neither a property nor a
    /// parameter holds without losing digits, and `.invalidRequest` for what is no JSON.
    ///
    /// - Parameter memory: that of the request, which grows by the value. Throws `.memoryBudget` when it cannot.
    static func parse(_ bytes: [UInt8], in memory: MemoryReservation? = nil) throws(GraphError) -> Value {
        let meter = memory.map(GrowthMeter.init) ?? GrowthMeter()
        do throws(JSONError) { return try JSONParser.parse(bytes, limits: limits, meter: meter) } catch {
            if error.isLongInteger {
                throw GraphError(.propertyValue, "\(error): write it with a fraction, or as a string")
            }
            throw error.asInvalidRequest
        }
    }
}
