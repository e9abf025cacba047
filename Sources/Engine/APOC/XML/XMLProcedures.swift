internal import GraphModel
internal import ProcedureAPI

/// `apoc.xml.parse` and `apoc.load.xml`. The whole document is in the statement's memory meanwhile.
enum XMLProcedures {
    private static let others: [Parameter] = [.string("path", "/"), .config, .boolean("simple", false)]

    static let parse: UserFunction = UserFunction(
        "apoc.xml.parse", [.string("data")] + others, .map, "An XML text as a map, or the first part of it at a path."
    ) { context, arguments throws(GraphError) in
        let path = try XPath(arguments)
        let utf8 = Array(try arguments.string(0).utf8)
        var heldByteCount = 0
        defer { context.release(heldByteCount) }
        let document = try read(arguments, context) { () throws(GraphError) in
            try XMLElement.document(utf8, errorCode: .argumentError, &heldByteCount, context)
        }
        guard let document else { return .noOptions }
        var first = Value.null
        try path.select(in: document, isSimple: arguments[3] == .boolean(true), context) { found in
            first = found
            return false
        }
        return first
    }

    static let load: UserProcedure = UserProcedure(
        "apoc.load.xml", [.string("urlOrBinary")] + others, Field.list(["value": .map]), .read,
        "An XML document as a map, or its parts at a path, from where LOAD CSV may read.",
        .stream { context, arguments, emit throws(GraphError) in
            let path = try XPath(arguments)
            let address = try arguments.string(0)
            var heldByteCount = 0
            defer { context.release(heldByteCount) }
            let document = try read(arguments, context) { () throws(GraphError) in
                let utf8 = try Document(at: address, context).wholeText(&heldByteCount, context)
                return try XMLElement.document(utf8, errorCode: .externalResource, &heldByteCount, context)
            }
            guard let document else {
                _ = try emit([.noOptions])
                return
            }
            try path.select(in: document, isSimple: arguments[3] == .boolean(true), context) {
                found throws(GraphError) in
                try emit([found])
            }
        })

    /// nil for a document that is missing or malformed, if the option `failOnError` is off.
    private static func read(
        _ arguments: Arguments, _ context: any ProcedureContext, _ body: () throws(GraphError) -> XMLElement
    )
        throws(GraphError) -> XMLElement?
    {
        let failsOnError = try arguments.options(2, context) { options throws(GraphError) in
            options.acceptCompression()
            return try options.boolean("failOnError") ?? true
        }
        do throws(GraphError) { return try body() } catch {
            guard !failsOnError, [.externalResource, .argumentError].contains(error.code) else { throw error }
            return nil
        }
    }
}
