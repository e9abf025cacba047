import GraphModel
import TestSupport
import Testing
import Transport

@Suite struct AddresseeTests {
    @Test func aProcessThatWasNotMeantHangsUp() async throws {
        let (dialler, _, sent) = try await startNetwork()
        let (taken, own) = (try freeAddress(), try freeAddress())
        var options = patientOptions
        options.identity = .anyBut([taken.description])
        let (other, received) = (TCPNetwork(ownAddress: own.description, options: options, group: group), Inbox())
        other.setHandlers(received.handlers)
        _ = try await other.listen(on: taken)
        dialler.send([1], to: taken.description)
        try await eventually("the link is down") { sent.linkDowns.contains(taken.description) }
        #expect(received.frameCount == 0)
        await dialler.close()
        await other.close()
    }
}
