package import GraphModel
package import ProcedureAPI

/// A function of this module. It is called for one row at a time.
package struct GraphFunction: Sendable {
    package enum Body: Sendable {
        case plain(UserFunction.Body)
        /// For one that reads the catalog.
        case withCatalog(@Sendable (GraphCall, Arguments) throws(GraphError) -> Value)
    }

    package let name: String
    package let parameters: [Parameter]
    package let result: SignatureType
    package let traits: UserFunction.Traits
    package let summary: String
    package let body: Body

    init(
        _ name: String, _ parameters: [Parameter], _ result: SignatureType, traits: UserFunction.Traits = [],
        _ summary: String,
        _ body: Body
    ) {
        self.name = name
        self.parameters = parameters
        self.result = result
        self.traits = traits
        self.summary = summary
        self.body = body
    }

    var signature: String { "\(name)(\(parameters.map(\.text).joined(separator: ", "))) :: \(result.rawValue)" }
}
