import FileSystem
import Glibc
import GraphModel
import ServerRuntime
import TestSupport
import Testing
import Tools

@Suite struct LocalClusterTests {
    private func layOut(_ directory: String, _ change: (inout LocalCluster.Options) -> Void = { _ in }) throws
        -> LocalCluster
    {
        var options = LocalCluster.Options()
        options.directory = directory
        options.usesFreePorts = true
        change(&options)
        return try LocalCluster(options)
    }

    /// Ids come again: after a reboot that of a member may be anybody's.
    @Test func somebodyElsesProcessIsNotTakenForAMember() throws {
        try withTemporaryDirectory { directory in
            let cluster = try layOut(directory)
            let member = cluster.members[0]
            let fileSystem = POSIXFileSystem()
            for text in ["\(getpid())\n", "1\n", "0\n", "-1\n", "\(getpid()) 1\n", "x\n", ""] {
                try fileSystem.replace(member.processIDPath, with: Array(text.utf8))
                #expect(member.process == nil, "\(text)")
            }
            try fileSystem.replace(member.processIDPath, with: Array("\(getpid())\n".utf8))
            try fileSystem.replace(member.processIDPath + ".started", with: Array("\(getpid()) 1\n".utf8))
            #expect(member.process == nil)
        }
    }

    @Test func aMemberThatWasStartedIsFound() throws {
        try withTemporaryDirectory { directory in
            // Something that takes any arguments and stays: nobody writes into the pipe.
            let program = directory + "/program"
            try POSIXFileSystem().replace(program, with: Array("#!/bin/sh\nread line < \"$0.pipe\"\n".utf8))
            #expect(chmod(program, 0o700) == 0 && mkfifo(program + ".pipe", 0o600) == 0)
            let cluster = try layOut(directory) { $0.program = program }
            defer { cluster.kill() }
            let member = cluster.members[0]
            #expect(try cluster.start(member))
            #expect(try !cluster.start(member), "it runs already")
            let process = try #require(member.process)
            // As earlier releases left it: the id alone.
            try POSIXFileSystem().remove(member.processIDPath + ".started")
            #expect(member.process?.processID == process.processID)
            #expect(cluster.members[1].process == nil)
            process.kill9()
            #expect(waitpid(process.processID, nil, 0) == process.processID)
        }
    }

    /// A stopping member says so before it refuses requests: HAProxy would cut what is under way.
    @Test func membersBehindHAProxyDrain() throws {
        try withTemporaryDirectory { directory in
            func drain(_ name: String, _ change: (inout LocalCluster.Options) -> Void) throws -> Milliseconds? {
                let cluster = try layOut(directory + name, change)
                let path = cluster.members[0].configurationPath
                return try Configuration(file: path, environment: [:], overrides: []).value(Settings.drainDelay)
            }
            let proxy = try drain("/proxy") { _ in }
            #expect(proxy == 500)
            let none = try drain("/none") { $0.usesProxy = false }
            #expect(none == 0)
            let own = try drain("/own") { $0.settings = [("martlet.shutdown.drain", "2s")] }
            #expect(own == 2000)
        }
    }
}
