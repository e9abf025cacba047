package import GraphModel

/// An aggregate that is defined outside of the engine. It gets the arguments of all rows of a group at once, in their order.
///
/// The engine collects them as it does for `collect`, within the memory of the query.
package struct UserAggregate: Sendable {
    /// The arguments of each row of one group.
    package struct Rows: RandomAccessCollection {
        fileprivate let aggregate: UserAggregate
        fileprivate let collected: [Value]
        fileprivate let argumentCount: Int

        package var startIndex: Int { 0 }
        package var endIndex: Int { collected.count }

        package subscript(index: Int) -> Arguments {
            guard argumentCount > 1, case .list(let given) = collected[index] else {
                return Arguments(aggregate.name, aggregate.parameters, [collected[index]])
            }
            return Arguments(aggregate.name, aggregate.parameters, given.elements)
        }

        /// For arguments that are the same in all rows. A group without rows has their defaults.
        package var constants: Arguments { last ?? Arguments(aggregate.name, aggregate.parameters, [.null]) }
    }

    package typealias Body = @Sendable (any ProcedureContext, Rows) throws(GraphError) -> Value

    package let name: String
    package let parameters: [Parameter]
    package let result: SignatureType
    /// One sentence for documentation.
    package let summary: String
    private let body: Body

    package init(
        _ name: String, _ parameters: [Parameter], _ result: SignatureType, _ summary: String, _ body: @escaping Body
    ) {
        self.name = name
        self.parameters = parameters
        self.result = result
        self.summary = summary
        self.body = body
    }

    /// - Parameter collected: for each row the list of its arguments, or its only argument unless that is null.
    package func result(of collected: [Value], argumentCount: Int, _ context: any ProcedureContext) throws(GraphError)
        -> Value
    {
        let requiredCount = parameters.count { $0.byDefault == nil }
        guard (requiredCount...parameters.count).contains(argumentCount) else {
            let wanted =
                requiredCount == parameters.count ? "\(requiredCount)" : "\(requiredCount) to \(parameters.count)"
            throw GraphError(
                .syntaxError, "\(name)() takes \(wanted) argument\(wanted == "1" ? "" : "s"), not \(argumentCount)")
        }
        try context.step(collected.count)
        return try body(context, Rows(aggregate: self, collected: collected, argumentCount: argumentCount))
    }
}
