import FileSystem
import Simulation
import Testing

/// The protocol by example: what members say to each other in ten situations, as texts in `Transcripts/`. A change of the
/// protocol shows there. `MARTLET_RECORD=1` writes them anew; read the difference before it is committed.
@Suite struct TranscriptTests {
    struct Story: Sendable, CustomTestStringConvertible {
        let file: String
        let title: String
        var memberCount = 3
        let tell: @Sendable (_ cluster: SimulatedCluster, _ master: Int, _ transcript: Transcript) -> Void

        var testDescription: String { file }
    }

    static let stories = [
        Story(file: "write-at-the-master", title: "A client writes at the master.") { cluster, master, _ in
            cluster.write(at: master)
            cluster.advance(milliseconds: 5)
        },
        Story(file: "write-at-a-slave", title: "A client writes at a slave, which passes the write on.") {
            cluster, master, _ in
            cluster.write(at: master % 3 + 1)
            cluster.advance(milliseconds: 5)
        },
        Story(file: "master-crashes", title: "The master's machine fails, and the others elect another master.") {
            cluster, master, transcript in
            transcript.step("Member \(master) crashes.")
            cluster.crashForGood(master)
            cluster.advance(milliseconds: 3000)
            transcript.step("Member \(master) starts again.")
            cluster.restart(master)
            cluster.advance(milliseconds: 3000)
        },
        Story(
            file: "master-cut-off",
            title: "The master loses its connections. What it cannot commit is cut from its log when it is back."
        ) { cluster, master, transcript in
            let others = (1...6).filter { $0 != master }
            transcript.step("Nothing reaches member \(master) any more, nor leaves it. A client writes there.")
            cluster.cut([master], from: others)
            cluster.beginWrite(at: master)
            cluster.advance(milliseconds: 3000)
            transcript.step("The connections are back.")
            cluster.mend([master], with: others)
            cluster.advance(milliseconds: 1500)
        },
        Story(file: "switchover", title: "An operator asks for another master.") { cluster, master, _ in
            cluster.switchOver(from: master, to: master % 3 + 1)
            cluster.advance(milliseconds: 1000)
        },
        Story(file: "disk-lost", title: "A slave comes back with an empty disk and copies the master's store.") {
            cluster, master, transcript in
            let slave = master % 3 + 1
            transcript.step("Member \(slave) loses its disk and starts again.")
            cluster.loseDisk(slave)
            cluster.advance(milliseconds: 100)
            cluster.restart(slave)
            cluster.advance(milliseconds: 3000)
        },
        Story(
            file: "state-lost",
            title:
                "The master comes back without its state file. It may not go on in its epoch, and voids its promises."
        ) { cluster, master, transcript in
            transcript.step("Member \(master) stops, loses its state file, and starts again.")
            cluster.loseState(master)
            cluster.restart(master)
            cluster.advance(milliseconds: 3000)
        },
        Story(
            file: "last-of-two", title: "One of two members fails. The other goes on alone.", memberCount: 2
        ) { cluster, master, transcript in
            transcript.step("Member \(master) crashes.")
            cluster.crashForGood(master)
            cluster.advance(milliseconds: 6000)
            cluster.write(at: 3 - master)
        },
        Story(file: "member-removed", title: "An operator takes a member out of the cluster.") { cluster, master, _ in
            cluster.takeOut(master % 3 + 1, through: master)
            cluster.advance(milliseconds: 200)
        },
    ]

    @Test(arguments: TranscriptTests.stories)
    func membersTalkAsTheTranscriptSays(story: Story) throws {
        let (cluster, master) = try founded(1, memberCount: story.memberCount, clientCount: 1) {
            // A member that is taken out ends, which no other story wants.
            if story.file == "member-removed" { $0.faults = [.removal] }
        }
        cluster.stopClients()
        cluster.advance(milliseconds: 1000)
        cluster.useConstantDelays()
        cluster.advance(milliseconds: 500)
        let transcript = Transcript(story.title + "\n\nMember \(master) is master, the others follow it.")
        cluster.transcript = transcript
        story.tell(cluster, master, transcript)
        try compare(transcript, with: story.file, cluster)
    }

    @Test func aClusterIsFoundedAsTheTranscriptSays() throws {
        let cluster = SimulatedCluster.scripted(seed: 1, memberCount: 3, clientCount: 1)
        cluster.stopClients()
        cluster.useConstantDelays()
        let transcript = Transcript("Three members without data start and found a cluster.")
        cluster.transcript = transcript
        cluster.advance(milliseconds: 3000)
        try compare(transcript, with: "founding", cluster)
    }

    private func compare(_ transcript: Transcript, with file: String, _ cluster: SimulatedCluster) throws {
        transcript.close()
        #expect(cluster.violation == nil)
        let path = "\(#filePath)".split(separator: "/").dropLast().joined(separator: "/")
        let file = "/\(path)/Transcripts/\(file).txt"
        let disk = POSIXFileSystem()
        if processEnvironment()["MARTLET_RECORD"] != nil {
            try disk.replace(file, with: Array(transcript.text.utf8))
        }
        let expected = String(decoding: try disk.readAll(file), as: UTF8.self)
        let lines = (expected.split(separator: "\n"), transcript.text.split(separator: "\n"))
        let difference = zip(lines.0, lines.1).first { $0 != $1 }
        #expect(difference == nil && lines.0.count == lines.1.count, "\(file) says something else")
    }
}
