internal import FileSystem
public import Martlet
internal import ServerRuntime

/// Where a database is served; 0 for a service that is off.
public struct ServerPorts: Sendable {
    public let http: Int
    public let https: Int
    public let bolt: Int
}

private struct ServerHost: DatabaseHost {
    let server: Server

    /// In a task of its own, because cancellation would cut the draining short.
    func stop() async { await Task { await server.stop() }.value }
}

extension GraphDatabase {
    /// Opens the database that `martlet server` would. With `org.neo4j.server.database.mode=HA` it is a member of a cluster,
    /// and this call waits until it has joined, or the task is cancelled. Clients cannot connect before `serve`.
    public static func open(_ configuration: ServerConfiguration) async throws(GraphError) -> GraphDatabase {
        var embedding = Server.Embedding()
        (embedding.extensions, embedding.routes) = (try configuration.extensions.makeCatalog(), configuration.routes)
        let server = try configuration.makeServer(DatabaseFactories.configured)
        let host = ServerHost(server: server)
        try await server.open(embedding)
        do throws(GraphError) {
            try await server.join()
            try await server.unlessFailing { () throws(GraphError) in try await server.untilServing() }
            guard !Task.isCancelled, let database = server.database else {
                throw GraphError(.unavailable, "opening the database was cancelled")
            }
            await database.createReferenceNode()
            return GraphDatabase(database, host: host)
        } catch {
            await host.stop()
            throw error
        }
    }

    /// Serves REST, Bolt, status and the web page until the task is cancelled. Then it finishes open requests, hands the
    /// mastership over, and closes the database. It throws if a port is taken or the member fails.
    ///
    /// - Parameters:
    ///   - configuration: only for a database that was opened without one.
    ///   - onStart: called when clients can connect.
    public func serve(_ configuration: ServerConfiguration? = nil, onStart: @Sendable (ServerPorts) -> Void = { _ in })
        async throws(GraphError)
    {
        if let host = host as? ServerHost {
            guard configuration == nil else {
                throw GraphError(.configuration, "the database has a configuration: call serve() without one")
            }
            return try await serve(host, onStart)
        }
        let store = try database.pipeline.readableStore()
        // A server keeps a few files beside its store.
        let scratch =
            store.fileSystem is MemoryFileSystem ? try translatingErrors(of: ScratchDirectory(for: "server")) : nil
        defer { scratch?.remove() }
        var configuration = configuration ?? ServerConfiguration()
        configuration.settings[Settings.location.name] =
            scratch.map { $0.path + "/graph.db" } ?? absolutePath(store.directory)
        let server = try configuration.makeServer { [database] settings, logger throws(GraphError) in
            guard settings.value(Settings.mode) == .single else {
                throw GraphError(
                    .configuration,
                    "an open database cannot join a cluster: pass the configuration to GraphDatabase.open")
            }
            return try await DatabaseFactories.withBackups(database.pipeline, settings, logger)
        }
        var embedding = Server.Embedding()
        (embedding.database, embedding.routes) = (database, configuration.routes)
        try await server.open(embedding)
        try await serve(ServerHost(server: server), onStart)
    }

    private func serve(_ host: ServerHost, _ onStart: (ServerPorts) -> Void) async throws(GraphError) {
        let server = host.server
        try await server.listen(joins: false)
        var failure: GraphError?
        do throws(GraphError) {
            if self.host == nil { try await server.untilServing() }
            onStart(ServerPorts(http: server.httpPort, https: server.securePort, bolt: server.boltPort))
            // The stream ends on cancellation, and when the program closes the database.
            try await server.unlessFailing { for await _ in self.roleChanges() {} }
        } catch { failure = error }
        await host.stop()
        if let failure { throw failure }
    }
}

extension Server {
    /// Waits until `work` ends, the member fails, or the task is cancelled.
    fileprivate func unlessFailing(_ work: @escaping DatabaseAssembly.Step) async throws(GraphError) {
        let (failures, sender) = AsyncStream.makeStream(of: GraphError.self)
        let worker = Task {
            do throws(GraphError) { try await work() } catch { sender.yield(error) }
            sender.finish()
        }
        let watcher = Task { if let error = await untilFailure() { sender.yield(error) } }
        defer { for task in [worker, watcher] { task.cancel() } }
        for await error in failures { throw error }
    }
}
