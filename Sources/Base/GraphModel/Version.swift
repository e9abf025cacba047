internal import CMartlet

/// The product's version.
public let martletVersion = "0.5.0"

/// The first digits of the commit that the program was built from; nil where that is not known.
public let martletCommit: String? = {
    let commit = String(cString: martlet_commit())
    return commit.isEmpty ? nil : commit
}()

/// Version and commit, for people: `0.3.0 (1d91f95a0c3e)`.
public var martletBuild: String { martletVersion + (martletCommit.map { " (\($0))" } ?? "") }

/// The version of Neo4j that clients may take this server for: they choose by it what they ask for, and how.
public let neo4jVersion = "5.26.0"
