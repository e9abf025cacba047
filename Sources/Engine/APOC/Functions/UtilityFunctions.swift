internal import Cryptography
internal import GraphModel
internal import ProcedureAPI

/// `apoc.util.*`, and what belongs to no larger group.
enum UtilityFunctions {
    private static let condition: [Parameter] = [.boolean("predicate"), .string("message"), .list("params")]

    static let all: [UserFunction] =
        ["md5", "sha1", "sha256", "sha384", "sha512"].map(digest) + [
            UserFunction("apoc.version", [], .string, "The version of APOC that clients may assume.") { _, _ in
                .string(neo4jVersion)
            },
            UserFunction("apoc.create.uuid", [], .string, traits: .volatile, "A random universally unique identifier.")
            { _, _ in .string(randomUUID()) },
            UserFunction(
                "apoc.util.validatePredicate", condition, .boolean, traits: .takesNull,
                "Fails with a message if a condition holds; else true."
            ) { context, arguments throws(GraphError) in
                try validate(arguments, "function", context)
                return .boolean(true)
            },
        ]

    static let procedures = [
        UserProcedure("apoc.util.validate", condition, gives: [:], "Fails with a message if a condition holds.") {
            context, arguments throws(GraphError) in
            try validate(arguments, "procedure", context)
            return []
        },
        UserProcedure("apoc.util.sleep", [.integer("duration")], gives: [:], "Waits for some milliseconds.") {
            context, arguments throws(GraphError) in
            try context.sleep(milliseconds: arguments.count(0))
            return []
        },
    ]

    /// Programs check authorization with it, so a null is an error too. They cut the message out of Neo4j's text.
    private static func validate(_ arguments: Arguments, _ kind: String, _ context: any ProcedureContext)
        throws(GraphError)
    {
        guard try arguments.boolean(0) else { return }
        let template = try arguments.string(1)
        let values = try arguments.list(2)
        let message = values.isEmpty ? template : try JavaFormatter(arguments, context).format(template, values)
        throw GraphError(
            .procedureCallFailed,
            "Failed to invoke \(kind) `\(arguments.name)`: Caused by: java.lang.RuntimeException: \(message)")
    }

    private static func digest(_ name: String) -> UserFunction {
        UserFunction(
            "apoc.util.\(name)", [.list("values")], .string, "The \(name.uppercased()) digest of the joined values."
        ) { _, arguments throws(GraphError) in
            let digest = Crypto.digest(try arguments.list(0).flatMap(\.digestedText.utf8), named: name)
            guard !digest.isEmpty else { throw arguments.invalid("this system's OpenSSL does not offer it") }
            return .string(Crypto.hexadecimal(digest))
        }
    }
}
