import Glibc
import GraphModel
import ServerRuntime
import TestSupport
import Testing

/// What systemd hears.
@Suite struct ServiceManagerTests {
    /// Stands in for the manager: its socket, and the next thing that it is told.
    private struct Manager {
        let descriptor: Int32
        let name: String

        /// - Parameter name: a path, or a name that is no file if it begins with `@`.
        init(_ name: String) throws {
            self.name = name
            descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
            var address = sockaddr_un()
            address.sun_family = sa_family_t(AF_UNIX)
            var bytes = Array(name.utf8)
            if name.hasPrefix("@") { bytes[0] = 0 }
            withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
            let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count)
            let code = withUnsafePointer(to: &address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
            }
            try #require(code == 0)
        }

        /// Waits for the next message.
        func next() -> String {
            var bytes = [UInt8](repeating: 0, count: 4096)
            let count = recv(descriptor, &bytes, bytes.count, 0)
            return String(decoding: bytes[..<max(count, 0)], as: UTF8.self)
        }
    }

    @Test func itHearsWhatHappens() throws {
        try withTemporaryDirectory { directory in
            for name in [directory + "/notify", "@martlet-test.\(UInt64.random(in: .min ... .max))"] {
                let manager = try Manager(name)
                defer { close(manager.descriptor) }
                let service = ServiceManager(["NOTIFY_SOCKET": name])
                #expect(service.isPresent)
                service.tell("READY=1", "STATUS=serves")
                #expect(manager.next() == "READY=1\nSTATUS=serves")
                service.tellStopping(limit: 1500)
                #expect(manager.next() == "STOPPING=1\nSTATUS=stops\nEXTEND_TIMEOUT_USEC=1500000")
            }
        }
    }

    @Test func itGetsSignsOfLifeWhenItWantsThem() throws {
        try withTemporaryDirectory { directory in
            let manager = try Manager(directory + "/notify")
            defer { close(manager.descriptor) }
            let meant = ["NOTIFY_SOCKET": manager.name, "WATCHDOG_USEC": "20000", "WATCHDOG_PID": "\(getpid())"]
            // Another process is to show life.
            ServiceManager(meant.merging(["WATCHDOG_PID": "1"]) { $1 }).showLife()
            ServiceManager(["NOTIFY_SOCKET": manager.name]).showLife()
            let service = ServiceManager(meant)
            service.tell("READY=1")
            service.showLife()
            #expect(manager.next() == "READY=1")
            for _ in 0..<3 { #expect(manager.next() == "WATCHDOG=1") }
        }
    }

    @Test func aSocketNameThatIsMissingOrTooLongMeansNoManager() {
        for environment in [[:], ["NOTIFY_SOCKET": ""], ["NOTIFY_SOCKET": String(repeating: "x", count: 200)]] {
            let service = ServiceManager(environment)
            #expect(!service.isPresent)
            service.tell("READY=1")
            service.showLife()
        }
    }
}
