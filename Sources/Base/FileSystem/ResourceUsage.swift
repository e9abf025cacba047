internal import Glibc

/// What this process uses of its machine, and how much is left. What cannot be found out is 0.
public struct ResourceUsage: Sendable, Equatable {
    /// Processor time of all threads since the start.
    public var processorSeconds = 0.0
    /// When the process started, in seconds since 1970.
    public var startSeconds = 0.0
    /// Memory that the process holds. Pages of mapped files count; the system takes those back when it needs them.
    public var residentByteCount: UInt64 = 0
    /// Memory that the process holds and the system cannot take back.
    public var ownByteCount: UInt64 = 0
    /// The size of the address space.
    public var virtualByteCount: UInt64 = 0
    /// Memory that programs could still take, by the kernel's estimate, and all memory there is. In a container these are
    /// the machine's.
    public var availableMemoryByteCount: UInt64 = 0
    public var memoryByteCount: UInt64 = 0
    /// The least that the machine, the control groups and the resource limits allow this process.
    public var memoryLimitByteCount: UInt64 = 0
    /// Open files and connections, and how many there may be.
    public var openFileCount: UInt64 = 0
    public var openFileLimit: UInt64 = 0
    /// The disk that a directory lies on: what this process may still write there, and the size.
    public var availableDiskByteCount: UInt64 = 0
    public var diskByteCount: UInt64 = 0

    public init() {}

    /// Looks at this process, and at the disk of a directory. Reads files of `/proc`, so do not call it on an event loop.
    public static func now(directory: String) -> ResourceUsage {
        var usage = ResourceUsage()
        let own = lines("/proc/self/status")
        usage.residentByteCount = own["VmRSS"] ?? 0
        usage.ownByteCount = own["RssAnon"] ?? 0
        usage.virtualByteCount = own["VmSize"] ?? 0
        let machine = lines("/proc/meminfo")
        usage.availableMemoryByteCount = machine["MemAvailable"] ?? 0
        usage.memoryByteCount = machine["MemTotal"] ?? 0
        usage.memoryLimitByteCount = UInt64(MemoryLimits.current)
        var times = rusage()
        if getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &times) == 0 {
            usage.processorSeconds = seconds(times.ru_utime) + seconds(times.ru_stime)
        }
        if let ticks = ProcessStatus(getpid())?.startTime {
            let started = Double(ticks) / Double(max(1, sysconf(Int32(_SC_CLK_TCK))))
            let age = Double(monotonicNanoseconds()) / 1e9 - started
            usage.startSeconds = Double(wallClockMilliseconds()) / 1000 - age
        }
        usage.openFileCount = UInt64((try? POSIXFileSystem().list("/proc/self/fd"))?.count ?? 0)
        var limit = rlimit()
        if getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 {
            usage.openFileLimit = UInt64(limit.rlim_cur)
        }
        var disk = statvfs()
        if statvfs(directory, &disk) == 0 {
            usage.availableDiskByteCount = UInt64(disk.f_bavail) * UInt64(disk.f_frsize)
            usage.diskByteCount = UInt64(disk.f_blocks) * UInt64(disk.f_frsize)
        }
        return usage
    }

    /// The lines of a file that have the form `Name: 123 kB`, in bytes.
    static func lines(_ path: String) -> [String: UInt64] {
        var found: [String: UInt64] = [:]
        // By bytes, not by characters: the memory guard comes here a hundred times a second.
        let bytes: [UInt8] = (try? readStream(path)) ?? []
        for line in bytes.split(separator: UInt8(ascii: "\n")) where line.suffix(3).elementsEqual(" kB".utf8) {
            let words = line.split { $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
            guard words.count == 3, let number = UInt64(String(decoding: words[1], as: UTF8.self)) else { continue }
            found[String(decoding: words[0], as: UTF8.self)] = number << 10
        }
        return found
    }

    private static func seconds(_ time: timeval) -> Double { Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
}
