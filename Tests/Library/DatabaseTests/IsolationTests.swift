import Database
import GraphModel
import Storage
import Testing

/// The levels as the library offers them. `IntegrationTests/transactions` has them over Bolt and HTTP.
@Suite struct IsolationTests {
    @Test(arguments: IsolationLevel.allCases)
    func aPhantomFailsOnlyASerializableTransaction(level: IsolationLevel) async throws {
        let fixture = try TestDatabase()
        let database = fixture.database
        var request = Database.RequestOptions()
        request.isolation = level
        let transaction = try await database.beginDetached(request)
        _ = try await transaction.run { $0.nodeCount() }
        _ = try await database.write { graph throws(GraphError) in try graph.createNode() }
        var code: ErrorCode?
        do { _ = try await transaction.commit { graph throws(GraphError) in try graph.createNode() } } catch {
            code = error.code
        }
        #expect(code == (level == .serializable ? .conflict : nil))
        withExtendedLifetime(fixture) {}
    }
}
