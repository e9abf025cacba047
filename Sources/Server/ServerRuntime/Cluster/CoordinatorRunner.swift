public import FileSystem
public import GraphModel

/// A process that is a coordinator and nothing else.
public enum CoordinatorRunner {
    /// Runs until TERM or INT. Throws when it cannot start or its state can no longer be written.
    ///
    /// - Parameter onHangup: what HUP is for.
    public static func runUntilSignal(
        _ configuration: Configuration, logger: Logger, onHangup: @escaping @Sendable () -> Void = {}
    ) async throws(GraphError) {
        _ = raiseOpenFileLimit()
        let (ends, end) = AsyncStream.makeStream(of: GraphError?.self)
        for warning in configuration.warnings { logger.warning("\(warning)") }
        let signals = await Signal.trap(.sigterm, .sigint, .sighup)
        let watcher = Task {
            for await signal in signals {
                if signal == .sighup { onHangup() } else { end.yield(nil) }
            }
        }
        defer { watcher.cancel() }
        let service = try await CoordinatorService.start(configuration, logger: logger) { end.yield($0) }
        let manager = ServiceManager(processEnvironment())
        StandardStream.output.writeLine("ready coordinator \(service.address)")
        manager.tell("READY=1", "STATUS=coordinator \(service.address)")
        manager.showLife()
        var failure: GraphError?
        for await reason in ends {
            failure = reason
            break
        }
        manager.tellStopping(limit: 20_000)
        await service.close()
        if let failure { throw failure }
        logger.info("stopped")
    }
}
