internal import FileSystem
internal import GraphModel

/// Name and password of a user, for servers that ask for them.
package struct HTTPCredentials: Sendable {
    /// The value of the header `Authorization`.
    let authorization: String

    package init(name: String, password: String) {
        authorization = "Basic " + Base64.encode(Array("\(name):\(password)".utf8))
    }

    /// Those in `NEO4J_USERNAME` and `NEO4J_PASSWORD`, where Neo4j's own tools look, too. Nil without a password. The name
    /// is `neo4j` when there is none.
    package static let ofEnvironment: HTTPCredentials? = {
        let environment = processEnvironment()
        guard let password = environment["NEO4J_PASSWORD"] else { return nil }
        return HTTPCredentials(name: environment["NEO4J_USERNAME"] ?? "neo4j", password: password)
    }()
}
