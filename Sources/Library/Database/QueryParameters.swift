package import GraphModel

extension MapValue {
    /// The parameters of a query by their names.
    ///
    /// - Throws: `.invalidRequest` for two names that look the same and are encoded in different ways, as `é` in one
    ///   character and in two: queries find parameters by what a name says, so one would take the other's place.
    package func queryParameters() throws(GraphError) -> [String: Value] {
        var parameters: [String: Value] = [:]
        parameters.reserveCapacity(entries.count)
        for (name, value) in entries {
            guard parameters.updateValue(value, forKey: name) == nil else {
                throw GraphError(
                    .invalidRequest,
                    "two parameters have the name \"\(name)\", with its letters encoded in different ways: rename one")
            }
        }
        return parameters
    }
}
