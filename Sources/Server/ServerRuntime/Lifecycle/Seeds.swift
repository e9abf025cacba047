internal import Backup
internal import FileSystem
internal import GraphModel

/// The stores and backups that `CREATE DATABASE … OPTIONS {seedURI: …}` copies. They lie where LOAD CSV may read.
struct Seeds: Sendable {
    let importDirectory: String?
    let logger: Logger

    private static let scheme: String = "file:///"

    /// The directory that an address means. Throws `.argumentError`.
    func locate(_ address: String) throws(GraphError) -> String {
        func fail(_ why: String) -> GraphError { GraphError(.argumentError, "seedURI \(address) is not used: \(why)") }
        guard address.lowercased().hasPrefix(Self.scheme) else {
            throw fail("it must begin with \(Self.scheme). Fetch other backups with martlet restore first")
        }
        guard let importDirectory else { throw fail("no directory is open to it; server.directories.import names one") }
        guard let relative = try? percentDecoded(address.dropFirst(Self.scheme.count)) else {
            throw fail("write % as %25")
        }
        let disk = POSIXFileSystem()
        // One answer for all, so that nobody learns which directories there are outside.
        guard let root = try? disk.resolve(importDirectory), let path = try? disk.resolve(root + "/" + relative),
            path.hasPrefix(root.hasSuffix("/") ? root : root + "/"), RestoreTool.holdsBackup(path)
        else { throw fail("there is no such store or backup within the import directory") }
        return path
    }

    /// Checks a seed where it lies.
    func verify(_ source: String) throws(GraphError) {
        let check = try RestoreTool.verifySeed(source, report: progressLog(of: source, from: source, logger))
        try requireConsistent(check, source)
    }

    /// Verifies the copy as a restore does.
    func copy(_ source: String, to target: String) throws(GraphError) {
        let options = RestoreTool.Options(source: source, target: target)
        let summary = try RestoreTool.run(options, report: progressLog(of: target, from: source, logger))
        try requireConsistent(summary.check, source)
    }

    private func requireConsistent(_ check: BackupTool.Summary.Check?, _ source: String) throws(GraphError) {
        guard let problem = check?.problems.first else { return }
        throw GraphError(.corrupt, "the graph in \(source) is inconsistent: \(problem)")
    }
}
