internal import GraphModel

// `CYPHER 1.8 planner=cost …`: what a statement says of itself.
extension Parser {
    /// Parses the version and the options of a statement; nothing when it has none.
    ///
    /// A version chooses the language. Those of Neo4j 5 and later stand for openCypher. Options would choose how a
    /// statement is planned and run: they are read, and the engine chooses for itself.
    mutating func prefix() throws(GraphError) {
        // A tool may put one before a statement that has its own.
        while try onePrefix() {}
    }

    private mutating func onePrefix() throws(GraphError) -> Bool {
        let hasVersion = isNext(.float, 1) || isNext(.integer, 1)
        guard isNext(.cypher), hasVersion || isNext(.word, 1) else { return false }
        position += 1
        if hasVersion {
            let version = text(current)
            switch version {
            case "1.6", "1.7", "1.8": (dialect, isCypher25) = (.cypher18, false)
            case "5", "9", "25": (dialect, isCypher25) = (.cypher9, version == "25")
            default: throw fail("unknown version \(version); known are 1.6, 1.7, 1.8, 5, 9 and 25")
            }
            position += 1
        }
        while isOption(0) { try option() }
        return true
    }

    private func isOption(_ count: Int) -> Bool { isNext(.word, count) && isNext(.equal, count + 1) }

    private mutating func option() throws(GraphError) {
        let name = text(current)
        guard Self.options.contains(name.lowercased()) else {
            throw fail("unknown option \(name); one of them is runtime, another planner")
        }
        directives.append(Directive(kind: .option(name), offset: current.start))
        position += 2
        guard [.word, .quotedName, .string, .integer, .float].contains(current.kind) else {
            throw expected("a value for \(name)")
        }
        position += 1
    }

    /// The names of Neo4j's options, in lower case.
    private static let options: Set<String> = [
        "connectcomponentsplanner", "debug", "eageranalyzer", "expressionengine", "inferschemaparts",
        "interpretedpipesfallback", "labelinference", "operatorengine", "parallelruntimesupport", "planner",
        "planvarexpandinto", "replan", "runtime", "statefulshortestplanningmode", "updatestrategy",
    ]
}
