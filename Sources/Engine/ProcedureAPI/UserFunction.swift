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
        /// Its strings are patterns, units, names or single dates. A long one is an error.
        package static let takesShortStrings = Traits(rawValue: 16)
        /// It makes a string of its own for each word or character of a string.
        package static let splitsStrings = Traits(rawValue: 32)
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

    /// Arguments up to this size need no memory that is worth counting.
    package static var smallByteCountMaximum: Int { 8 << 10 }

    /// The memory that a call may take before it asks for more: copies, sets and the result.
    package func scratchByteCount(for arguments: Arguments) throws(GraphError) -> Int {
        let shortByteCountMaximum = 64 << 10
        let copyCount = 3
        let splitCopyCount = 24
        var sum = 0
        for index in parameters.indices {
            let byteCount = min(arguments[index].byteCount, 1 << 40)
            guard case .string = arguments[index] else {
                sum += copyCount * byteCount
                continue
            }
            if traits.contains(.takesShortStrings), byteCount > shortByteCountMaximum {
                throw arguments.invalid("`\(parameters[index].name)` has more than \(shortByteCountMaximum) bytes")
            }
            sum += (traits.contains(.splitsStrings) ? splitCopyCount : copyCount) * byteCount
        }
        return sum
    }

    /// The same function with more traits.
    package func adding(_ more: Traits) -> UserFunction {
        UserFunction(name, parameters, result, traits: traits.union(more), summary, body)
    }

    /// The same function under another name.
    package func named(_ name: String) -> UserFunction {
        UserFunction(name, parameters, result, traits: traits, summary, body)
    }
}
