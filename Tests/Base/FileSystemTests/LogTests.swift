import FileSystem
import Synchronization
import TestSupport
import Testing

@Suite struct LogTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        func add(_ line: String) { lines.withLock { $0.append(line) } }
        var all: [String] { lines.withLock { $0 } }
    }

    private func text(_ path: String) -> String? {
        (try? POSIXFileSystem().readAll(path)).map { String(decoding: $0, as: UTF8.self) }
    }

    @Test func theLevelChangesForAllLoggersOfAnOutput() {
        let lines = Lines()
        let output = LogOutput(level: .warning) { lines.add($0) }
        let loggers = [Logger(label: "one", output: output), Logger(label: "two", output: output)]
        for logger in loggers { logger.info("unseen") }
        output.level = .debug
        for logger in loggers { logger.debug("seen") }
        #expect(
            lines.all.map { String($0.split(separator: " ", maxSplits: 1)[1]) } == [
                "debug   one: seen", "debug   two: seen",
            ])
    }

    @Test func theLongestLevelStandsApartFromTheName() {
        let lines = Lines()
        Logger(label: "server", output: LogOutput { lines.add($0) }).critical("ends")
        #expect(lines.all.map { $0.hasSuffix(" critical server: ends") } == [true])
    }

    @Test func linesMayBeJSON() {
        let lines = Lines()
        let logger = Logger(label: "server", output: LogOutput(format: .json) { lines.add($0) })
        logger.warning("a \"word\"\n\\\u{1}", metadata: ["b": "ü", "a": "1"])
        let line = lines.all[0]
        #expect(line.hasPrefix(#"{"time":"2"#), "\(line)")
        #expect(
            line.hasSuffix(
                #"Z","level":"warning","part":"server","message":"a \"word\"\n\\\u0001","a":"1","b":"ü"}"#), "\(line)")
    }

    @Test func aLongFileMakesWay() throws {
        try withTemporaryDirectory { directory in
            let path = directory + "/log/server.log"
            var limits = RotatingFile.Limits()
            limits.byteCount = 10
            limits.fileCount = 2
            // One after the other, so that each is written by itself.
            for line in ["first", "second", "third", "fourth"] {
                let file = try RotatingFile(path, limits)
                file.write(line)
                file.close()
            }
            #expect(text(path) == "fourth\n")
            #expect(text(path + ".1") == "third\n")
            #expect(text(path + ".2") == "second\n")
            #expect(text(path + ".3") == nil)
        }
    }

    @Test func aFileThatWasRenamedIsOpenedAnew() throws {
        try withTemporaryDirectory { directory in
            let path = directory + "/server.log"
            let file = try RotatingFile(path, RotatingFile.Limits())
            file.write("before")
            try waitUntil("it is written") { text(path) == "before\n" }
            try POSIXFileSystem().rename(path, to: path + ".old")
            file.reopen()
            file.write("after")
            file.close()
            file.write("too late")
            #expect(text(path) == "after\n" && text(path + ".old") == "before\n")
        }
    }

    @Test func aDirectoryIsNoLog() throws {
        try withTemporaryDirectory { directory in
            _ = #expect(throws: FileError.self) { try RotatingFile(directory, RotatingFile.Limits()) }
        }
    }
}
