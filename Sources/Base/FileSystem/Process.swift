internal import CMartlet
internal import Glibc

/// Standard output and standard error. Each text is written at once, without a buffer. So lines of several threads do
/// not mix, and a reader at the other end of a pipe sees them immediately.
public enum StandardStream: Int32, Sendable {
    case output = 1
    case error = 2

    /// Whether the stream is connected to a terminal.
    public var isTerminal: Bool { isatty(rawValue) == 1 }

    /// Writes the text as it is. Ignores errors: when nobody reads the stream, there is nothing left to do.
    public func write(_ text: String) { _ = write(Array(text.utf8)) }

    /// Writes the bytes as they are. Returns false when they could not all be written.
    public func write(_ bytes: [UInt8]) -> Bool {
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes { Glibc.write(rawValue, $0.baseAddress! + done, bytes.count - done) }
            if count < 0 && errno == EINTR { continue }
            if count <= 0 { return false }
            done += count
        }
        return true
    }

    public func writeLine(_ text: String) { write(text + "\n") }
}

/// Makes a write to a pipe without a reader fail, instead of ending the process.
package func ignoreBrokenPipes() { signal(SIGPIPE, SIG_IGN) }

/// A pipe, a terminal or another file that can be read only once, from its beginning to its end.
public final class StreamedFile: Sendable {
    /// The standard input of this process.
    public static let standardInput = StreamedFile()

    private let descriptor: Int32
    private let path: String

    private init() {
        descriptor = 0
        path = "standard input"
    }

    /// Opens the file. Waits for a program that writes when the path names a pipe that has none yet.
    public init(_ path: String) throws(FileError) {
        let opened = open(path, O_RDONLY | O_CLOEXEC)
        guard opened >= 0 else { throw FileError(errno: errno, operation: "open", path: path) }
        descriptor = opened
        self.path = path
    }

    /// Opens a regular file within a directory. Returns nil when there is none, or when `..` or a link leads out of the
    /// directory.
    package static func regular(_ path: String, below directory: String) throws(FileError) -> StreamedFile? {
        func resolved(_ path: String) -> String? {
            guard !path.utf8.contains(0), let result = realpath(path, nil) else { return nil }
            defer { free(result) }
            return String(validatingCString: result)
        }
        var info = stat()
        guard let root = resolved(directory), let file = resolved(root + "/" + path),
            root == "/" || file.utf8.starts(with: (root + "/").utf8), stat(file, &info) == 0,
            info.st_mode & S_IFMT == S_IFREG
        else { return nil }
        return try StreamedFile(file)
    }

    deinit { if descriptor != 0 { close(descriptor) } }

    /// Whether the path leads to such a file; false when it leads nowhere.
    public static func isAt(_ path: String) -> Bool {
        var info = stat()
        guard stat(path, &info) == 0 else { return false }
        return info.st_mode & S_IFMT == S_IFIFO || info.st_mode & S_IFMT == S_IFCHR
    }

    /// Fills the buffer, and waits for input as long as there may be more. Returns how many bytes it read: fewer than
    /// the buffer holds only at the end of the input.
    public func read(into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        guard let start = buffer.baseAddress else { return 0 }
        var done = 0
        while done < buffer.count {
            let count = Glibc.read(descriptor, start + done, buffer.count - done)
            if count < 0 && errno == EINTR { continue }
            if count < 0 { throw FileError(errno: errno, operation: "read", path: path) }
            if count == 0 { break }
            done += count
        }
        return done
    }
}

/// Reads a pipe, or a file of `/proc`, to its end. Such files do not know their length in advance.
public func readStream(_ path: String) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError(errno: errno, operation: "open", path: path) }
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var part = [UInt8](repeating: 0, count: 4096)
    while true {
        let count = read(descriptor, &part, part.count)
        if count < 0 && errno == EINTR { continue }
        if count < 0 { throw FileError(errno: errno, operation: "read", path: path) }
        if count == 0 { return bytes }
        bytes += part[..<count]
    }
}

/// The largest amount of memory that this process ever held, in bytes. Pages of mapped files count.
public func peakResidentByteCount() -> UInt64 {
    var usage = rusage()
    guard getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage) == 0 else { return 0 }
    return UInt64(max(usage.ru_maxrss, 0)) << 10
}

/// A path that stays the same for whoever has another working directory.
public func absolutePath(_ path: String) -> String {
    guard !path.hasPrefix("/"), let directory = getcwd(nil, 0) else { return path }
    defer { free(directory) }
    return String(cString: directory) + "/" + path
}

/// The environment variables of this process.
public func processEnvironment() -> [String: String] {
    var result: [String: String] = [:]
    var next = environ
    while let entry = next.pointee {
        let text = String(cString: entry)
        if let equals = text.firstIndex(of: "=") {
            result[String(text[..<equals])] = String(text[text.index(after: equals)...])
        }
        next += 1
    }
    return result
}

/// Returns freed memory to the operating system. The C library would otherwise keep it for later allocations. Takes
/// some milliseconds for each 100 MiB.
public func returnFreeMemory() { martlet_return_free_memory() }

/// Lets the process keep some dozen MiB of freed memory for each thread. Work that makes and frees large buffers then does
/// not wait for the operating system to provide their pages again.
package func reuseLargeBlocks() { martlet_reuse_large_blocks() }

/// Raises the number of files and connections that this process may have open to what the system allows, at most about
/// a million. Processes often start with a limit of 1024.
///
/// - Returns: the limit that now holds.
public func raiseOpenFileLimit() -> Int {
    var limit = rlimit()
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    guard getrlimit(resource, &limit) == 0 else { return 0 }
    let wanted = min(limit.rlim_max, 1 << 20)
    if limit.rlim_cur < wanted {
        let before = limit.rlim_cur
        limit.rlim_cur = wanted
        if setrlimit(resource, &limit) != 0 { limit.rlim_cur = before }
    }
    return Int(clamping: limit.rlim_cur)
}

// MARK: Traps

/// Makes this process end at once after a trap or another signal that means a bug, with a short stack trace on standard
/// error. For programs, not for libraries, because signal handlers belong to the whole process.
///
/// The handler of Swift's runtime would keep the process, and its ports, for many seconds while it reads symbols. And
/// when another process sent the signal, as supervisors send `ABRT`, it would let the process go on. To get that
/// handler's longer trace set `SWIFT_BACKTRACE=enable=yes`; this function then does nothing.
public func endAtOnceOnTraps() {
    if processEnvironment()["SWIFT_BACKTRACE"]?.contains("enable=yes") ?? false { return }
    // The handler may neither allocate memory nor load libraries, so everything is prepared here.
    traceTools.prepare()
    for number in [SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGQUIT, SIGSEGV, SIGTRAP] { signal(number, endAfterTrace) }
}

/// Functions of the C library that the handler calls and that Swift's import does not show, and memory for the trace.
///
/// Safety: nothing here changes after `init`, and only the handler uses the memory.
private struct TraceTools: @unchecked Sendable {
    typealias Collect = @convention(c) (UnsafeMutablePointer<UnsafeMutableRawPointer?>, Int32) -> Int32
    typealias Print = @convention(c) (UnsafePointer<UnsafeMutableRawPointer?>, Int32, Int32) -> Void

    static let frameCountMaximum: Int32 = 48
    let frames = UnsafeMutablePointer<UnsafeMutableRawPointer?>.allocate(capacity: Int(TraceTools.frameCountMaximum))
    let collect: Collect?
    let print: Print?

    init() {
        let symbols: (UnsafeMutableRawPointer?, UnsafeMutableRawPointer?) = (
            dlsym(nil, "backtrace"), dlsym(nil, "backtrace_symbols_fd")
        )
        collect = symbols.0.map { unsafeBitCast($0, to: Collect.self) }
        print = symbols.1.map { unsafeBitCast($0, to: Print.self) }
    }

    /// Calls `backtrace` once, because its first call loads a library.
    func prepare() { _ = collect?(frames, 1) }
}

private let traceTools = TraceTools()

/// The signal handler. It does only what is allowed in one: no allocation, no locks, no objects.
private func endAfterTrace(_ number: Int32) {
    // Anything that hangs from here on, such as a full pipe at standard error, ends with the alarm after a second.
    // `nil` restores the default handler, which ends the process.
    signal(number, nil)
    signal(SIGALRM, nil)
    var ending = sigset_t()
    sigemptyset(&ending)
    sigaddset(&ending, SIGALRM)
    sigaddset(&ending, number)
    pthread_sigmask(SIG_UNBLOCK, &ending, nil)
    alarm(1)
    let name: StaticString =
        switch number {
        case SIGABRT: "SIGABRT"
        case SIGBUS: "SIGBUS"
        case SIGFPE: "SIGFPE"
        case SIGILL: "SIGILL"
        case SIGQUIT: "SIGQUIT"
        case SIGSEGV: "SIGSEGV"
        default: "SIGTRAP"
        }
    writeStatic("martlet: error: ended by ")
    writeStatic(name)
    writeStatic(" at\n")
    if let collect = traceTools.collect, let print = traceTools.print {
        print(traceTools.frames, collect(traceTools.frames, TraceTools.frameCountMaximum), 2)
    }
    // Ends the process by the same signal, so that supervisors see which one it was.
    raise(number)
    _exit(128 + number)
}

private func writeStatic(_ text: StaticString) { _ = Glibc.write(2, text.utf8Start, text.utf8CodeUnitCount) }
