internal import Database
internal import FileSystem
package import GraphModel
package import QueryEngine
internal import Synchronization

// Settings that change while the server runs.
extension Server {
    /// Takes over what may change while the server runs, and says what takes a restart.
    ///
    /// - Parameter read: gives the configuration as it is now.
    package func readAgain(_ log: ProcessLog, _ read: () throws(GraphError) -> Configuration) {
        let configuration: Configuration
        do throws(GraphError) { configuration = try read() } catch {
            return logger.error("the configuration stays as it was: \(error.message)")
        }
        log.renew(configuration)
        reopenRequestLog()
        latestConfiguration.withLock { latest in
            var changed = configuration
            // HUP also rotates logs, which must not end a maintenance. A new value in the file does.
            for mode in [Settings.drained, Settings.readOnly] where latest.changed.value(mode) {
                let isEdited = configuration.entries[mode.name]?.text != latest.read.entries[mode.name]?.text
                if !isEdited { changed.entries[mode.name] = latest.changed.entries[mode.name] }
            }
            take(changed, insteadOf: latest.changed, from: nil)
            latest = (configuration, changed)
        }
    }

    /// Changes one setting for a client. An empty text stands for the value at the start. Throws `.argumentError`, and
    /// `.invalidRequest` for a drain of the last member that serves.
    package func changeSetting(_ key: String, to text: String, for client: QueryOrigin?) throws(GraphError) {
        guard let setting = Settings.changeable.first(where: { $0.name == key }) else {
            let names = Settings.changeable.map(\.name).sorted().joined(separator: ", ")
            throw GraphError(.argumentError, "\(key) cannot change while the server runs; these can: \(names)")
        }
        guard text.isEmpty || setting.accepts(text) else {
            throw GraphError(.argumentError, "\(key)=\(text) is not valid; allowed: \(setting.allowed)")
        }
        try latestConfiguration.withLock { latest throws(GraphError) in
            var changed = latest.changed
            changed.entries[key] = text.isEmpty ? configuration.entries[key] : .init(text: text, source: "a client")
            if key == Settings.drained.name, changed.value(Settings.drained) { try database?.requireLeaveToDrain() }
            take(changed, insteadOf: latest.changed, from: client)
            latest.changed = changed
        }
    }

    /// For a second start in one process, which begins with the settings of the first.
    func takeChangedSettings() {
        latestConfiguration.withLock { latest in
            if !latest.changed.changes(since: configuration).isEmpty {
                take(latest.changed, insteadOf: configuration, from: nil)
            }
        }
    }

    private func take(_ configuration: Configuration, insteadOf earlier: Configuration, from client: QueryOrigin?) {
        let changeable = Set(Settings.changeable.map(\.name))
        let options = Database.Options(configuration)
        logger.output.level = configuration.logLevel
        database?.change { current in
            current.queryTimeout = options.queryTimeout
            current.queryByteCountMaximum = options.queryByteCountMaximum
            current.threadCountOfOneQuery = options.threadCountOfOneQuery
            current.dialect = options.dialect
            current.isReadOnly = options.isReadOnly
            current.bookmarkTimeout = options.bookmarkTimeout
            current.isolation = options.isolation
            current.lockTimeout = options.lockTimeout
            current.transactionByteCountMaximum = options.transactionByteCountMaximum
            for (index, setting) in options.settings.enumerated() where setting.isDynamic {
                (current.settings[index].value, current.settings[index].isSet) = (setting.value, setting.isSet)
            }
        }
        database?.setDrained(configuration.value(Settings.drained))
        if let database { SlowQueryLog.attach(to: database, configuration, logger) }
        let changes = configuration.changes(since: earlier)
        if changes.isEmpty { logger.info("the configuration has not changed") }
        for (key, text) in changes {
            let isTaken = changeable.contains(key)
            logger.info("\(key)=\(text) \(isTaken ? "is in force" : "takes a restart")")
            if isTaken { recordChange("\(key)=\(text)" + (client == nil ? ", by the signal HUP" : ""), by: client) }
        }
    }
}
