internal import GraphModel

/// A pipe: its source and its steps. Nothing is done before the first result is needed. Then ``Puller``s do the work.
final class Pipe {
    enum Source {
        /// `_()`: the items that the pipe around it puts in.
        case anonymous
        case items([Item])
        case list(ListItem)
        case vertices
        case edges
        /// The remaining items of a pipe from which some have been taken.
        case rest(of: Pipe)
    }
    let source: Source
    let steps: [NamedStep]
    private var running: Puller?
    private let memory: Memory
    /// The number of steps one behind the other, including those of inner pipes.
    let depth: Int

    /// The greatest depth of a pipe.
    static let depthMaximum = 150

    init(_ memory: Memory, _ source: Source, _ steps: [NamedStep] = []) throws(GraphError) {
        (self.memory, self.source, self.steps) = (memory, source, steps)
        var depth = Self.depth(of: steps)
        if case .rest(let pipe) = source { depth += pipe.depth + 1 }
        self.depth = depth
        if depth > Self.depthMaximum {
            throw GraphError(.scriptFailure, "the script fails: a pipe has more than \(Self.depthMaximum) steps")
        }
    }

    /// The pullers may refer to other running pipes. They are freed later, one after the other.
    deinit { memory.bury(&running) }

    private static func depth(of steps: [NamedStep]) -> Int {
        var depth = steps.count
        for step in steps {
            switch step.step {
            case .loop(let inner, _, _), .back(let inner), .optional(let inner): depth += self.depth(of: inner)
            case .branches(let pipes, _), .tests(let pipes, _): depth += pipes.reduce(0) { max($0, $1.depth) }
            default: break
            }
        }
        return depth
    }

    /// The pipe with one more step. Items that were already taken from this pipe do not come again.
    func adding(_ step: Step) throws(GraphError) -> Pipe {
        if running != nil { return try Pipe(memory, .rest(of: self), [NamedStep(step: step)]) }
        return try Pipe(memory, source, steps + [NamedStep(step: step)])
    }

    /// The pipe with these steps in place of its own. Throws when items were already taken from it.
    func with(_ steps: [NamedStep]) throws(GraphError) -> Pipe {
        if running != nil {
            throw GraphError(.scriptFailure, "the script fails: something was taken from the pipe already")
        }
        return try Pipe(memory, source, steps)
    }

    func next(_ interpreter: Interpreter) throws(GraphError) -> Traveller? {
        if let running { return try running.next() }
        let puller = try interpreter.puller(steps, from: interpreter.puller(source))
        running = puller
        return try puller.next()
    }
}
