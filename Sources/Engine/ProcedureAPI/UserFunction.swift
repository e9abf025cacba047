package import GraphModel

/// A function that is defined outside of the engine. It is called for one row at a time.
package struct UserFunction: Sendable {
    /// What the planner and the caller must know.
    package struct Traits: OptionSet, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        /// Without this, a first argument that is null gives null.
        package static let takesNull = Traits(rawValue: 1)
        /// It may return another value each time.
        package static let volatile = Traits(rawValue: 2)
        /// It reads the labels or properties of its arguments.
        package static let readsEntities = Traits(rawValue: 4)
        /// It reads other parts of the graph too.
        package static let searchesGraph = Traits(rawValue: 12)
    }

    package typealias Body = @Sendable (any ProcedureContext, Arguments) throws(GraphError) -> Value

    package let name: String
    package let parameters: [Parameter]
    package let result: SignatureType
    package let traits: Traits
    /// One sentence for documentation.
    package let summary: String
    package let body: Body

    package init(
        _ name: String, _ parameters: [Parameter], _ result: SignatureType, traits: Traits = [], _ summary: String,
        _ body: @escaping Body
    ) {
        (self.name, self.parameters, self.result, self.traits, self.summary) = (
            name, parameters, result, traits, summary
        )
        self.body = body
    }

    /// The same function under another name.
    package func named(_ name: String) -> UserFunction {
        UserFunction(name, parameters, result, traits: traits, summary, body)
    }
}
