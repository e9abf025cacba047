public import CHeader
internal import GraphModel

@_cdecl("martlet_open")
public func openDatabase(_ path: CText?, _ settings: UnsafePointer<CText?>?, _ database: CHandlePlace?) -> CError? {
    reporting { () throws(GraphError) in
        let place = try required(database, "the place for the database")
        place.pointee = nil
        place.pointee = try DatabaseHandle(path: path == nil ? nil : try directory(path), try pairs(settings))
            .retained()
    }
}

@_cdecl("martlet_serve")
public func serveDatabase(
    _ database: OpaquePointer?, _ settings: UnsafePointer<CText?>?, _ boltPort: UnsafeMutablePointer<Int32>?,
    _ httpPort: UnsafeMutablePointer<Int32>?
) -> CError? {
    reporting { () throws(GraphError) in
        let ports = try DatabaseHandle.at(database).serve(try pairs(settings))
        boltPort?.pointee = Int32(ports.bolt)
        httpPort?.pointee = Int32(ports.http)
    }
}

@_cdecl("martlet_close")
public func closeDatabase(_ database: OpaquePointer?) {
    if !ForkGuard.isForked { try? DatabaseHandle.at(database).close() }
}

@_cdecl("martlet_database_free")
public func freeDatabase(_ database: OpaquePointer?) {
    closeDatabase(database)
    DatabaseHandle.release(database)
}

@_cdecl("martlet_import")
public func importTables(
    _ path: CText?, _ nodes: UnsafePointer<martlet_node_table>?, _ nodeTableCount: Int,
    _ relationships: UnsafePointer<martlet_relationship_table>?, _ relationshipTableCount: Int,
    _ options: UnsafePointer<martlet_options>?
) -> CError? {
    reporting { () throws(GraphError) in
        try TableImport.run(
            into: try directory(path), try tables(nodes, count: nodeTableCount),
            try tables(relationships, count: relationshipTableCount), try CallOptions(options).cancellation)
    }
}

@_cdecl("martlet_check_table")
public func checkTable(
    _ rows: UnsafeMutablePointer<ArrowArrayStream>?, _ keyColumns: UnsafePointer<CText?>?,
    _ options: UnsafePointer<martlet_options>?
) -> CError? {
    reporting { () throws(GraphError) in
        let table = try ArrowTable(rows)
        try table.requireNames()
        let keys = try CValueReader.texts(keyColumns, "the column of a key").map(table.column(named:))
        try table.forEachRow(until: try CallOptions(options).cancellation) { row throws(GraphError) in
            for column in table.columns.indices {
                _ = try keys.contains(column) ? row.key(column) : row.property(column)
            }
        }
    }
}

private func directory(_ path: CText?) throws(GraphError) -> String {
    let path = try CValueReader.text(path, "the path")
    if path.isEmpty { throw GraphError(.argumentError, "the path is empty: name a directory") }
    return path
}

private func pairs(_ settings: UnsafePointer<CText?>?) throws(GraphError) -> [(key: String, value: String)] {
    try CValueReader.texts(settings, "a setting").map { setting throws(GraphError) in
        guard let separator = setting.unicodeScalars.firstIndex(of: "=") else {
            throw GraphError(.configuration, "the setting \"\(setting)\" is not key=value")
        }
        return (String(setting.unicodeScalars[..<separator]), String(setting.unicodeScalars[separator...].dropFirst()))
    }
}

private func tables<Table>(_ start: UnsafePointer<Table>?, count: Int) throws(GraphError) -> [Table] {
    guard (0...Int(Int32.max)).contains(count), start != nil || count == 0 else {
        throw GraphError(.argumentError, "there are no \(UInt(bitPattern: count)) tables at this address")
    }
    return Array(UnsafeBufferPointer(start: start, count: count))
}
