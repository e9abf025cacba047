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
    static func parse(_ bytes: [UInt8]) throws(GraphError) -> Value {
        do throws(JSONError) { return try JSONParser.parse(bytes, limits: limits) } catch {
            if error.isLongInteger {
                throw GraphError(.propertyValue, "\(error): write it with a fraction, or as a string")
            }
            throw error.asInvalidRequest
        }
    }
}
