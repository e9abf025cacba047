public import CHeader
internal import GraphModel

@_cdecl("martlet_result_columns")
public func columnsOfResult(_ result: OpaquePointer?) -> UnsafePointer<martlet_value>? {
    try? ResultHandle.at(result).lentColumns
}

@_cdecl("martlet_result_next")
public func nextOfResult(
    _ result: OpaquePointer?, _ values: UnsafeMutablePointer<UnsafePointer<martlet_value>?>?,
    _ rowCount: UnsafeMutablePointer<Int>?
) -> CError? {
    reporting { () throws(GraphError) in
        let values = try required(values, "the place for the values")
        let rowCount = try required(rowCount, "the place for the number of rows")
        rowCount.pointee = 0
        let rows = try ResultHandle.at(result).nextRows()
        values.pointee = rows?.values
        rowCount.pointee = rows?.rowCount ?? 0
    }
}

@_cdecl("martlet_result_summary")
public func summaryOfResult(_ result: OpaquePointer?) -> UnsafePointer<martlet_value>? {
    try? ResultHandle.at(result).summary()
}

@_cdecl("martlet_result_to_arrow")
public func arrowOfResult(
    _ result: OpaquePointer?, _ schema: UnsafePointer<ArrowSchema>?, _ flags: UInt32,
    _ stream: UnsafeMutablePointer<ArrowArrayStream>?
) -> CError? {
    reporting { () throws(GraphError) in
        let stream = try required(stream, "the place for the stream")
        stream.pointee = ArrowArrayStream()
        let isExact = try Flags(flags, known: MARTLET_EXACT).has(MARTLET_EXACT)
        let wanted = try schema.map { schema throws(GraphError) in try ArrowField.columns(of: schema.pointee) }
        try ResultHandle.at(result).arrowStream(wanted, isExact: isExact).export(to: stream)
    }
}

@_cdecl("martlet_result_add_rows")
public func addRowsToResult(
    _ result: CHandlePlace?, _ columns: UnsafePointer<martlet_value>?, _ rows: UnsafePointer<martlet_value>?,
    _ flags: UInt32
) -> CError? {
    reporting { () throws(GraphError) in
        let place = try required(result, "the place for the result")
        let isSurvey = try Flags(flags, known: MARTLET_SURVEY).has(MARTLET_SURVEY)
        let rows = try list(rows, "the rows")
        if place.pointee != nil { return try ResultHandle.at(place.pointee).add(rows) }
        let names = try list(columns, "the columns").map { column throws(GraphError) in
            guard let name = column.asText else { throw GraphError(.argumentError, "a column's name must be a string") }
            return name
        }
        let handle = ResultHandle(columns: names, isSurvey: isSurvey)
        try handle.add(rows)
        place.pointee = handle.retained()
    }
}

@_cdecl("martlet_result_cancel")
public func cancelResult(_ result: OpaquePointer?) { if !ForkGuard.isForked { try? ResultHandle.at(result).cancel() } }

@_cdecl("martlet_result_free")
public func freeResult(_ result: OpaquePointer?) { ResultHandle.release(result) }

private func list(_ value: UnsafePointer<martlet_value>?, _ what: String) throws(GraphError) -> [Datum] {
    guard case .list(let elements) = try CValueReader.datum(try required(value, what).pointee) else {
        throw GraphError(.argumentError, "\(what) must be a list")
    }
    return elements
}
