internal import GraphModel
internal import Storage

/// What the options of `dbms.recreateDatabase` ask for.
struct Recreation {
    /// Empty for an empty store.
    let seed: String
    let topology: AllocationChange.Request

    /// Throws `.argumentError`.
    init(_ options: MapValue) throws(GraphError) {
        var seed = ""
        var clearsData = false
        var primaries = Value.null
        var secondaries = Value.null
        for (key, value) in options.entries {
            switch (key.lowercased(), value) {
            case ("seeduri", .string(let address)): seed = address.text
            case ("cleardata", .boolean(let flag)): clearsData = flag
            case ("primaries", _): primaries = value
            case ("secondaries", _): secondaries = value
            case ("seedingservers", _):
                throw GraphError(
                    .argumentError,
                    "the option \(key) is not offered: to go on with the copies that are left, run martlet cluster take-over"
                )
            default:
                throw GraphError(
                    .argumentError,
                    "there is no option \(key) that takes \(value.kindName): there are seedURI (a string), clearData (a boolean), primaries and secondaries"
                )
            }
        }
        guard seed.isEmpty == clearsData else {
            throw GraphError(
                .argumentError, "say what the database is to begin with: either seedURI, or clearData: true")
        }
        self.seed = seed
        topology = try AllocationChange.Request(primaries: primaries, secondaries: secondaries)
    }
}
