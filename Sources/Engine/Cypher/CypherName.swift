internal import GraphModel

extension String {
    /// As Cypher has it for a name: within backticks. For text that leaves the server; within it, names travel in a
    /// ``ComposedStatement``.
    package var cypherName: String { "`" + replacingScalar("`", with: "``") + "`" }
}
