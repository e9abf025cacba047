internal import Glibc

/// Another process of this machine: one that this process started, or one that an earlier run recorded by its id.
public struct ChildProcess: Sendable {
    public let processID: Int32
    /// When the process began, in the kernel's clock ticks since the machine started. The kernel reuses process ids; id
    /// and start time together name one process. nil when it is unknown: then any process with this id counts as the
    /// one meant.
    public let startTime: UInt64?

    /// Starts a program. Its standard output and standard error are appended to the file at `outputPath`.
    ///
    /// - Parameters:
    ///   - detached: puts the program into a session of its own, so that it outlives this process and its terminal.
    ///   - environment: variables beside those of this process, or in place of them.
    public static func start(
        _ path: String, _ arguments: [String], outputPath: String, detached: Bool, environment: [String: String] = [:]
    ) throws(FileError) -> ChildProcess {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_addopen(&actions, 1, outputPath, O_WRONLY | O_CREAT | O_APPEND, 0o640)
        posix_spawn_file_actions_adddup2(&actions, 1, 2)
        closeInherited(&actions)
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        // Threads of a pool have signals blocked, and a program would inherit that: only SIGKILL could end it.
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        for signal in [SIGTERM, SIGINT, SIGHUP, SIGPIPE, SIGCHLD] { sigaddset(&signals, signal) }
        posix_spawnattr_setsigdefault(&attributes, &signals)
        // POSIX_SPAWN_SETSIGDEF, _SETSIGMASK and _SETSID. Swift's import of the C library lacks the last one.
        posix_spawnattr_setflags(&attributes, 0x04 | 0x08 | (detached ? 0x80 : 0))
        var processID: pid_t = 0
        var argv: [UnsafeMutablePointer<CChar>?] = ([path] + arguments).map { strdup($0) }
        argv.append(nil)
        defer { for argument in argv { free(argument) } }
        let own: [UnsafeMutablePointer<CChar>?] = environment.map { strdup("\($0.key)=\($0.value)") }
        defer { for variable in own { free(variable) } }
        let code = posix_spawnp(&processID, path, &actions, &attributes, argv, own + inherited(without: environment))
        guard code == 0 else { throw FileError(errno: code, operation: "start", path: path) }
        return ChildProcess(processID: processID, startTime: ProcessStatus(processID)?.startTime)
    }

    /// The variables of this process but those with these names, and what ends the list.
    private static func inherited(without names: [String: String]) -> [UnsafeMutablePointer<CChar>?] {
        var variables: [UnsafeMutablePointer<CChar>?] = []
        var next = environ
        while let variable = next.pointee {
            let name = String(cString: variable).prefix { $0 != "=" }
            if names[String(name)] == nil { variables.append(variable) }
            next += 1
        }
        return variables + [nil]
    }

    public init(processID: Int32, startTime: UInt64? = nil) {
        self.processID = processID
        self.startTime = startTime
    }

    /// Keeps sockets and files of this process out of the new one, which would hold their ports for as long as it runs.
    private static func closeInherited(_ actions: inout posix_spawn_file_actions_t) {
        typealias CloseFrom = @convention(c) (UnsafeMutablePointer<posix_spawn_file_actions_t>, Int32) -> Int32
        // In the C library from version 2.34 on. Swift's import does not show it, so it is looked up by name.
        guard let symbol = dlsym(nil, "posix_spawn_file_actions_addclosefrom_np") else { return }
        _ = unsafeBitCast(symbol, to: CloseFrom.self)(&actions, 3)
    }

    /// Whether the process runs. If it is a child of this process and has ended, its exit status is collected here. A
    /// process that has ended but whose parent never collected its status does not run either.
    public var isRunning: Bool {
        var status: Int32 = 0
        if processID > 0, waitpid(processID, &status, WNOHANG) == processID { return false }
        return isAlive
    }

    private var isAlive: Bool {
        // To `kill` and `waitpid`, 0 and negative numbers mean groups of processes, and -1 means all of them.
        guard processID > 0 else { return false }
        // Without /proc, or without a free descriptor, only the id is known.
        guard let status = ProcessStatus(processID) else { return kill(processID, 0) == 0 }
        return !status.hasEnded && (startTime == nil || startTime == status.startTime)
    }

    /// Sends SIGTERM, so that the process can stop in order. Does nothing when it has ended.
    public func terminate() { if isAlive { _ = kill(processID, SIGTERM) } }
    /// Sends SIGKILL. Does nothing when the process has ended.
    public func kill9() { if isAlive { _ = kill(processID, SIGKILL) } }

    /// Whether one of the process's command-line arguments names this file.
    public func wasStarted(with path: String) -> Bool {
        guard processID > 0, let file = FileIdentity(path), let line = processFile(processID, "cmdline") else {
            return false
        }
        return line.split(separator: 0).contains { argument in
            let name = String(decoding: argument, as: UTF8.self)
            // A relative name starts at that process's working directory, not at ours.
            return FileIdentity(name.hasPrefix("/") ? name : "/proc/\(processID)/cwd/\(name)") == file
        }
    }
}

/// The state of a process, read from `/proc/ID/stat`.
struct ProcessStatus {
    /// Whether the process has ended and only waits for its parent to collect its status.
    let hasEnded: Bool
    /// In clock ticks since the machine started.
    let startTime: UInt64

    /// nil when there is no such process, or when its file cannot be read.
    init?(_ processID: Int32) {
        // The line is `ID (NAME) STATE …`, and the name may contain anything, even brackets.
        guard let line = processFile(processID, "stat"), let end = line.lastIndex(of: UInt8(ascii: ")")) else {
            return nil
        }
        let fields = String(decoding: line[(end + 1)...], as: UTF8.self).split(separator: " ")
        guard fields.count > 19, let startTime = UInt64(fields[19]) else { return nil }
        // Field 0 is the state, field 17 the number of threads. When only the first thread has ended, others still run
        // and hold the process's files.
        hasEnded = (fields[0] == "Z" && fields[17] == "1") || fields[0] == "X"
        self.startTime = startTime
    }
}

/// Names a file by device and inode, so that two paths to the same file compare as equal.
private struct FileIdentity: Equatable {
    let device: UInt64
    let number: UInt64

    init?(_ path: String) {
        var info = stat()
        guard stat(path, &info) == 0 else { return nil }
        device = UInt64(info.st_dev)
        number = UInt64(info.st_ino)
    }
}

private func processFile(_ processID: Int32, _ name: String) -> [UInt8]? {
    try? readStream("/proc/\(processID)/\(name)")
}

/// The path of the program that this process runs.
public func executablePath() -> String {
    var buffer = [CChar](repeating: 0, count: 4096)
    let count = readlink("/proc/self/exe", &buffer, buffer.count - 1)
    guard count > 0 else { return "martlet" }
    return String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
}

/// Looks a program up in the search path (`PATH`), then in `/usr/sbin` and `/sbin`; nil when it is in none of them.
public func findProgram(_ name: String) -> String? {
    let path = processEnvironment()["PATH"] ?? "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    for directory in path.split(separator: ":").map(String.init) + ["/usr/sbin", "/sbin"] {
        let candidate = directory + "/" + name
        if access(candidate, X_OK) == 0 { return candidate }
    }
    return nil
}
