internal import FileSystem
internal import Glibc
internal import GraphModel

/// The shell command that restarts a member. It has this process's terminal, so that ssh and sudo can ask for a password.
struct OperatorCommand {
    /// The shell waits for a line on descriptor 3 before it runs the command. So no command runs whose process is not recorded.
    private static let gate: String = #"read -r _ <&3 && exec /bin/sh -c "$0" 3<&-"#
    private static let gateDescriptor: Int32 = 3

    let process: ChildProcess

    /// - Parameters:
    ///   - variables: beside those of this process. Nothing is pasted into the text.
    ///   - record: gets the process before the command begins.
    init(_ text: String, variables: [String: String], record: (ChildProcess) throws(GraphError) -> Void)
        throws(GraphError)
    {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
            throw GraphError(FileError(errno: errno, operation: "start", path: "/bin/sh"))
        }
        defer { for end in ends { close(end) } }
        let environment = processEnvironment().merging(variables) { _, own in own }.map { "\($0)=\($1)" }
        let id = try Self.spawn(["/bin/sh", "-c", Self.gate, text], environment, gate: ends[0])
        process = ChildProcess(processID: id, startTime: Self.startTime(of: id))
        try record(process)
        _ = send(ends[1], "\n", 1, Int32(MSG_NOSIGNAL))
    }

    /// As a shell reports it; nil while the command runs. It can be had once.
    func takeExitCode() -> Int32? {
        var status: Int32 = 0
        guard waitpid(process.processID, &status, WNOHANG) == process.processID else { return nil }
        let signal = status & 0x7F
        return signal == 0 ? status >> 8 & 0xFF : 128 + signal
    }

    private static func spawn(_ arguments: [String], _ environment: [String], gate: Int32) throws(GraphError) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, gate, gateDescriptor)

        // The threads of a pool have signals blocked, which the command would inherit.
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigaddset(&signals, SIGPIPE)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))

        let words: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) }
        let variables: [UnsafeMutablePointer<CChar>?] = environment.map { strdup($0) }
        defer { for text in words + variables { free(text) } }
        var id: pid_t = 0
        let code = posix_spawn(&id, arguments[0], &actions, &attributes, words + [nil], variables + [nil])
        guard code == 0 else { throw GraphError(FileError(errno: code, operation: "start", path: arguments[0])) }
        return id
    }

    /// Field 22 of `/proc/ID/stat`, of which the second ends with the line's last bracket.
    private static func startTime(of id: pid_t) -> UInt64? {
        let line = String(decoding: (try? readStream("/proc/\(id)/stat")) ?? [], as: UTF8.self)
        let fromThird = line.split(separator: ")").last?.split(separator: " ") ?? []
        return fromThird.dropFirst(22 - 3).first.flatMap { UInt64($0) }
    }
}
