public import CHeader
internal import Cypher
internal import Database
internal import GraphModel

@_cdecl("martlet_query")
public func queryDatabase(
    _ database: OpaquePointer?, _ text: CText?, _ parameters: UnsafePointer<martlet_value>?,
    _ options: UnsafePointer<martlet_options>?, _ result: CHandlePlace?
) -> CError? {
    run(text, parameters, options, result) { statement, options throws(GraphError) in
        try DatabaseHandle.at(database).query(statement, options)
    }
}

@_cdecl("martlet_transaction_begin")
public func beginTransaction(_ database: OpaquePointer?, _ flags: UInt32, _ transaction: CHandlePlace?) -> CError? {
    reporting { () throws(GraphError) in
        let place = try required(transaction, "the place for the transaction")
        place.pointee = nil
        let isReadOnly = try Flags(flags, known: MARTLET_READ_ONLY).has(MARTLET_READ_ONLY)
        place.pointee = try TransactionHandle(in: try DatabaseHandle.at(database), isReadOnly: isReadOnly).retained()
    }
}

@_cdecl("martlet_transaction_query")
public func queryTransaction(
    _ transaction: OpaquePointer?, _ text: CText?, _ parameters: UnsafePointer<martlet_value>?,
    _ options: UnsafePointer<martlet_options>?, _ result: CHandlePlace?
) -> CError? {
    run(text, parameters, options, result) { statement, options throws(GraphError) in
        try TransactionHandle.at(transaction).query(statement, options)
    }
}

@_cdecl("martlet_transaction_commit")
public func commitTransaction(_ transaction: OpaquePointer?, _ options: UnsafePointer<martlet_options>?) -> CError? {
    reporting { () throws(GraphError) in try TransactionHandle.at(transaction).commit(try CallOptions(options)) }
}

@_cdecl("martlet_transaction_rollback")
public func rollBackTransaction(_ transaction: OpaquePointer?) -> CError? {
    reporting { () throws(GraphError) in try TransactionHandle.at(transaction).rollBack() }
}

@_cdecl("martlet_transaction_free")
public func freeTransaction(_ transaction: OpaquePointer?) { TransactionHandle.release(transaction) }

private func run(
    _ text: CText?, _ parameters: UnsafePointer<martlet_value>?, _ options: UnsafePointer<martlet_options>?,
    _ result: CHandlePlace?, _ query: (Statement, CallOptions) throws(GraphError) -> ResultHandle
) -> CError? {
    reporting { () throws(GraphError) in
        result?.pointee = nil
        var options = try CallOptions(options)
        // Nobody wants the rows, but the statement must run to its end.
        if result == nil { options.delivery = .survey }
        var statement = Statement(try CValueReader.text(text, "the statement"))
        if options.detectsDialect { statement.dialect = .detect(in: statement.text) }
        statement.parameters = try CValueReader.parameters(parameters)
        statement.request.timeout = options.timeout
        if options.isReadOnly { statement.refusalToWrite = .writeInReadOnlyWork }
        let handle = try query(statement, options)
        result?.pointee = handle.retained()
    }
}
