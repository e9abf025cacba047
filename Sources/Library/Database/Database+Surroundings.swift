internal import FileSystem
public import GraphModel
public import QueryEngine
package import Security
public import Storage

extension Database: QuerySurroundings {
    public var settings: [SettingDescription] { options.settings }

    /// nil unless one is under way.
    private var migrationInWords: String? {
        guard let migration = (try? pipeline.readableStore()).flatMap(Migration.init(of:)), migration.isUnderWay else {
            return nil
        }
        return "it is being migrated from Neo4j: \(migration.phase.name)"
    }

    public var servers: [ServerDescription] {
        let status = status
        var own = ServerDescription()
        own.databaseID = status.storeID?.description ?? ""
        let migration = migrationInWords
        own.isReadOnly = status.isReadOnly || migration != nil
        own.httpsAddress = options.operations.httpsAddress
        own.version = martletVersion
        // Until a coordinator has named the others, a member knows only itself.
        guard status.mode == .ha, !status.members.isEmpty else {
            own.id = status.serverID.map { String($0.rawValue) } ?? own.databaseID
            own.address = boltAddress
            own.isWriter = status.isWritableMaster
            own.isOnline = status.isReadable
            // Without the problems of other databases.
            own.problem = pipeline.status.problem ?? migration ?? ""
            return [own]
        }
        return status.members.map { member in
            var server = own
            server.id = String(member.id.rawValue)
            server.address = member.boltAddress.isEmpty ? member.address : member.boltAddress
            server.isWriter = member.id == status.masterID
            let isHere = member.id == status.serverID
            (server.zone, server.httpAddress, server.isLocal) = (member.zone, member.httpAddress, isHere)
            (server.isDrained, server.isSlaveOnly) = (member.isDrained, member.isSlaveOnly)
            server.isOnline = isHere ? status.isReadable : member.isReachable && member.role != .pending
            if !isHere {
                server.httpsAddress = nil
                server.version = member.version
            }
            server.problem = isHere ? status.problem ?? migration ?? "" : ""
            if isHere {
                server.lag = Int64(clamping: status.lagTransactions)
            } else if let acknowledged = member.acknowledged {
                server.lag = max(0, Int64(clamping: status.last.transactionID.rawValue) - Int64(acknowledged.rawValue))
            }
            return server
        }
    }

    public func wait(
        _ control: ExecutionControl, untilSchema isMet: (Transaction) throws(GraphError) -> Bool
    ) throws(GraphError) {
        while try !isMet(try pipeline.readableStore().beginRead()) {
            try control.check()
            let wakening = Wakening()
            try pipeline.readableStore().whenSchemaMoves { wakening.wake() }
            if try isMet(try pipeline.readableStore().beginRead()) { return }
            whileBlocked { wakening.block(control) }
        }
    }
}

extension Database: QueryHelping {
    package var helperCountMaximum: Int {
        let limit = options.threadCountOfOneQuery
        return min(limit > 0 ? limit : .max, workers.threadCount) - 1
    }

    package var hasIdleCore: Bool { workers.idleCoreCount > 0 }

    package func help(_ work: @escaping @Sendable () -> Bool) { workers.help(work) }
}

extension Database: OperatedSurroundings {
    package var administration: any ServerAdministration { context.databases }

    package func access(of user: Access) -> Access {
        user.isRestricted ? context.databases.access(of: user, in: id, named: name) : user
    }

    package var holdsAdministration: Bool { id == (context.databases.system == nil ? .default : .system) }

    package func database(named name: String) throws(GraphError) -> any OperatedSurroundings {
        try context.databases.resolve(name)
    }

    package var operations: ServerOperations { options.operations }

    package func populatedShare(of index: SchemaRuleID) -> Double {
        (try? pipeline.readableStore())?.populatedShare(of: index) ?? 0
    }

    package func pause(nanoseconds: UInt64) { whileBlocked { pauseThread(nanoseconds: nanoseconds) } }

    package func checkpoint() throws(GraphError) {
        let store = try pipeline.readableStore()
        if store.options.isReadOnly { try requireNotReadOnly() }
        var failure: GraphError?
        whileBlocked { do throws(GraphError) { try store.checkpoint() } catch { failure = error } }
        if let failure { throw failure }
    }

    /// Lets a query's thread wait for asynchronous work, while another thread takes its place.
    package func block(on work: @escaping @Sendable () async throws(GraphError) -> Void) throws(GraphError) {
        var failure: GraphError?
        whileBlocked {
            failure = waitForOutcome { done in
                Task {
                    do throws(GraphError) { try await work() } catch { return done(error) }
                    done(nil)
                }
            }
        }
        if let failure { throw failure }
    }
}
