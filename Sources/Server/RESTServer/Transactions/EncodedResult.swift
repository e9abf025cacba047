internal import Database
internal import GraphModel

/// Keeps the result of one statement as JSON.
protocol EncodedResult: ResultConsumer, Sendable {
    var bytes: [UInt8] { get }
}

extension EncodedResult {
    static func reserve(_ byteCount: Int, of byteCountMaximum: Int, _ reservation: inout MemoryReservation?)
        throws(GraphError)
    {
        // The buffer grows by doubling, and is copied into the response.
        try reservation.resize(to: 3 * byteCount, for: .results)
        if byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the results of this request take more than \(byteCountMaximum) bytes: ask for fewer rows")
        }
    }
}
