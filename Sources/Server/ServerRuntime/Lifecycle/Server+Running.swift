internal import Database
internal import FileSystem
internal import Glibc
public import GraphModel
internal import Synchronization

extension Server {
    private enum Event: Sendable {
        case stopRequested
        case serving
        case sideChanged
        case failed(GraphError)
    }

    /// Runs until TERM or INT: starts, prints the `ready` line once it serves, and stops in order. A second signal
    /// ends the process at once. Throws when starting fails, or when the database says that it cannot go on.
    ///
    /// - Parameter onHangup: what HUP is for.
    public func runUntilSignal(onHangup: @escaping @Sendable () -> Void = {}) async throws(GraphError) {
        let (events, sender) = AsyncStream.makeStream(of: Event.self)
        // Users of Neo4j's image send it for a dump of Java's threads.
        if configuration.image != nil { Glibc.signal(SIGQUIT, SIG_IGN) }
        // It may take hours, and the next start repeats it. So a signal ends the process at once.
        try await restoreAtFirstStart()
        let signals = await Signal.trap(.sigterm, .sigint, .sighup)
        let watcher = Task { [weak self] in
            var count = 0
            for await signal in signals {
                if signal == .sighup {
                    onHangup()
                    continue
                }
                count += 1
                if count > 1 { exit(ExitStatus.failure.rawValue) }
                self?.logStopping("\(signal)")
                sender.yield(.stopRequested)
            }
        }
        defer { watcher.cancel() }
        let openFileLimit = raiseOpenFileLimit()
        let manager = ServiceManager(processEnvironment())
        logger.info("Martlet \(martletBuild)")
        var embedding = Embedding()
        embedding.restart = { sender.yield(.sideChanged) }
        while try await run(embedding, events, sender, manager, openFileLimit: openFileLimit) {
            embedding.hasChangedSides = true
            logger.info("starts again, on the other side")
        }
    }

    /// From a start to a stop. Returns whether the server is to start again.
    private func run(
        _ embedding: Embedding, _ events: AsyncStream<Event>, _ sender: AsyncStream<Event>.Continuation,
        _ manager: ServiceManager, openFileLimit: Int
    ) async throws(GraphError) -> Bool {
        try await start(embedding)
        if embedding.hasChangedSides { takeChangedSettings() }
        // A member serves once others run, too, and the manager may be about to start those.
        manager.tell("READY=1", "STATUS=started, does not serve yet")
        if !embedding.hasChangedSides { manager.showLife() }
        endProcessAfterStall()
        logger.info("open files and connections", metadata: ["limit": "\(openFileLimit)"])
        let descriptors = DescriptorGuard(ports: [httpPort, securePort, boltPort], limit: openFileLimit, logger)
        let starter = Task {
            do throws(GraphError) {
                try await self.untilServing()
                if !Task.isCancelled { sender.yield(.serving) }
            } catch {
                sender.yield(.failed(error))
            }
        }
        // Also before it serves: a member that does not belong to the cluster never will.
        let guardian = Task {
            if let error = await self.untilFailure() { sender.yield(.failed(error)) }
        }
        var failure: GraphError?
        var startsAgain = false
        loop: for await event in events {
            switch event {
            case .serving:
                // Testcontainers waits for these lines of Neo4j.
                if boltPort != 0 {
                    logger.info("Bolt enabled on \(configuration.value(Settings.webAddress)):\(boltPort).")
                }
                logger.info("Remote interface available at http://localhost:\(httpPort)/")
                logger.info("Started.")
                StandardStream.output.writeLine(readyLine)
                manager.tell("STATUS=\(readyLine)")
            case .stopRequested: break loop
            case .sideChanged:
                startsAgain = true
                break loop
            case .failed(let error):
                failure = error
                break loop
            }
        }
        starter.cancel()
        guardian.cancel()
        if !startsAgain { manager.tellStopping(limit: configuration.stopTimeMaximum) }
        // It holds the listeners, too: they could not close.
        descriptors.close()
        await stop(waitsForLoadBalancers: !startsAgain)
        if let failure { throw failure }
        return startsAgain
    }

    /// Only for a process that is nothing but this server. An orderly stop would wait for the disk.
    private func endProcessAfterStall() {
        let limit = configuration.value(Settings.stallLimit)
        guard limit > 0 else { return }
        watchdog?.setLimit(limit) { [logger] cause in
            logger.critical("ends after \(Settings.stallLimit.name)=\(limit), while the other members work: \(cause)")
            // A log file gets a moment for that line, if its disk is a sound one.
            pauseThread(nanoseconds: 200_000_000)
            _exit(ExitStatus.failure.rawValue)
        }
    }
}

extension Configuration {
    /// The longest time that an orderly stop takes: draining, handing over, requests under way, closing the store.
    package var stopTimeMaximum: Milliseconds {
        Milliseconds(value(Settings.drainDelay).rawValue &+ value(Settings.stopLimit).rawValue &+ 20_000)
    }
}
