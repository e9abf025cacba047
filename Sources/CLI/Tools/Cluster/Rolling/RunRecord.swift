internal import FileSystem
internal import GraphModel

/// The lock of this user's rolling restarts of one cluster, and what an interrupted one has left undone.
///
/// The file has one line: the run's token, the member that it has drained, and the id and start time of the command's process.
final class RunRecord {
    /// Names the run to the members. A repeated run has the same, and so need not wait until its claims expire.
    let token: String
    private(set) var drainedMember: Int64?
    private(set) var command: ChildProcess?

    private let path: String
    private let lock: any FileLock
    private let fileSystem: POSIXFileSystem = POSIXFileSystem()

    /// Throws `.unavailable` while another run has the lock.
    init(ofCluster storeID: String) throws(GraphError) {
        let environment = processEnvironment()
        let base = environment["XDG_STATE_HOME"] ?? (environment["HOME"] ?? ".") + "/.local/state"
        path = "\(base)/martlet/rolling-restart." + storeID.filter(\.isHexDigit)
        var fields: [Substring] = []
        do throws(FileError) {
            try fileSystem.createDirectory(parentDirectory(path))
            lock = try fileSystem.lock(path + ".lock")
            if fileSystem.exists(path) {
                fields = String(decoding: try fileSystem.readAll(path), as: UTF8.self).split(
                    whereSeparator: \.isWhitespace)
            }
        } catch {
            if error.kind == .locked {
                throw GraphError(
                    .unavailable, "another rolling restart of this cluster runs on this machine: let it end")
            }
            throw GraphError(.storageIO, "\(error): name a directory that can be written in XDG_STATE_HOME")
        }
        token = fields.first.map(String.init) ?? String(UInt64.random(in: .min ... .max), radix: 16)
        drainedMember = fields.dropFirst().first.flatMap { Int64($0) }
        if fields.count == 4, let id = Int32(fields[2]), let startTime = UInt64(fields[3]) {
            command = ChildProcess(processID: id, startTime: startTime)
        }
    }

    /// Call it before the step that it tells of.
    func note(drained member: Int64?, command: ChildProcess? = nil) throws(GraphError) {
        drainedMember = member
        self.command = command
        let process = command.map { ["\($0.processID)", "\($0.startTime ?? 0)"] } ?? []
        let line = ([token, member.map(String.init) ?? "-"] + process).joined(separator: " ") + "\n"
        do throws(FileError) { try fileSystem.replace(path, with: Array(line.utf8)) } catch { throw GraphError(error) }
    }

    /// Removes the file, unless a member is left drained.
    func close() { if drainedMember == nil { try? fileSystem.remove(path) } }
}
