internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import QueryEngine
internal import Standby
internal import Storage
internal import Transport

/// `/metrics` in the text format that Prometheus reads.
struct MetricsPage: Sendable {
    let database: Database
    let openTransactions: OpenTransactions
    let isDraining: @Sendable () -> Bool
    let resourceUsage: @Sendable () -> ResourceUsage?
    let certificateEnds: @Sendable () -> [String: CertificateEnds]
    let standbys: StandbyService?

    func text(_ requests: RequestMetrics) -> String {
        var page = Page()
        page.head("martlet_build_info", "gauge", "1, with the version and the commit of the program")
        page.line("martlet_build_info", "version=\"\(martletVersion)\",commit=\"\(martletCommit ?? "")\"", 1)
        databaseMetrics(&page)
        metricsByDatabase(&page)
        standbyMetrics(&page)
        requestMetrics(requests, &page)
        boltMetrics(database.context.bolt, &page)
        certificateMetrics(&page)
        if let usage = resourceUsage() { processMetrics(usage, &page) }
        return page.text
    }

    /// A standby tells of itself, and a primary of each of its standbys.
    private func standbyMetrics(_ page: inout Page) {
        let databases = database.context.databases
        var lags = (standbys?.standbys(of: databases) ?? []).map { standby in
            (
                labels: "standby=\"\(standby.name)\",side=\"primary\"", transactions: standby.lagTransactions,
                time: standby.lag
            )
        }
        let own = StandbyFields.Own(databases)
        if let own {
            lags.append(("standby=\"\(own.name)\",side=\"standby\"", own.status.lagTransactions, own.lag))
        }
        page.head(
            "martlet_standby_lag_transactions", "gauge", "Transactions of all databases that a standby is known to lack"
        )
        for lag in lags { page.line("martlet_standby_lag_transactions", lag.labels, lag.transactions) }
        page.head("martlet_standby_lag_seconds", "gauge", "How old a commit of the primary may be that a standby lacks")
        for lag in lags {
            page.text += "martlet_standby_lag_seconds{\(lag.labels)} \(Double(lag.time.rawValue) / 1000)\n"
        }
        page.head(
            "martlet_standby_waiting_seconds", "gauge", "How old the oldest transaction is that a standby delays")
        if let own {
            let seconds = Double(own.waitingTime.rawValue) / 1000
            page.text += "martlet_standby_waiting_seconds{standby=\"\(own.name)\"} \(seconds)\n"
        }
        page.head("martlet_standby_paused", "gauge", "1 while an operator has paused a standby")
        if let own {
            page.line("martlet_standby_paused", "standby=\"\(own.name)\"", own.status.delay.isPaused ? 1 : 0)
        }
    }

    private func certificateMetrics(_ page: inout Page) {
        let name = "martlet_certificate_expiry_timestamp_seconds"
        page.head(
            name, "gauge", "When a certificate in use ends, since 1970; of a chain or several authorities, the first")
        for (use, ends) in certificateEnds().sorted(by: { $0.key < $1.key }) {
            for case (let kind, let end?) in [("own", ends.own), ("authority", ends.authority)] {
                page.line(name, "use=\"\(use)\",kind=\"\(kind)\"", UInt64(clamping: end))
            }
        }
    }

    /// Those that Prometheus' own libraries have, too, have their names.
    private func processMetrics(_ usage: ResourceUsage, _ page: inout Page) {
        page.head("process_cpu_seconds_total", "counter", "Processor time that the process has used")
        page.text += "process_cpu_seconds_total \(usage.processorSeconds)\n"
        page.head("process_start_time_seconds", "gauge", "When the process started, in seconds since 1970")
        page.text += "process_start_time_seconds \(usage.startSeconds)\n"
        page.gauge("process_open_fds", "Open files and connections", usage.openFileCount)
        page.gauge("process_max_fds", "How many files and connections may be open", usage.openFileLimit)
        page.gauge("process_virtual_memory_bytes", "Size of the address space", usage.virtualByteCount)
        page.gauge(
            "process_resident_memory_bytes", "Memory that the process holds, pages of store files with it",
            usage.residentByteCount)
        page.gauge(
            "martlet_own_memory_bytes", "Memory that the process holds without pages of store files",
            usage.ownByteCount)
        page.gauge(
            "martlet_available_memory_bytes", "Memory of the machine that is free or can be freed",
            usage.availableMemoryByteCount)
        page.gauge("martlet_memory_bytes", "Memory of the machine", usage.memoryByteCount)
        page.gauge(
            "martlet_memory_limit_bytes", "The least memory that machine, cgroup and rlimit allow",
            usage.memoryLimitByteCount)
        let overflow = MemoryOverflow.usage
        page.gauge(
            "martlet_memory_overflow_limit_bytes", "Size of the file that stands in for memory close to the limit",
            UInt64(overflow.byteCount))
        page.gauge("martlet_memory_overflow_bytes", "What is in use of that file", UInt64(overflow.usedByteCount))
        page.counter(
            "martlet_memory_overflows_total", "Allocations that went to that file", UInt64(overflow.allocationCount))
        page.gauge(
            "martlet_available_disk_bytes", "Space left on the disk of the store", usage.availableDiskByteCount)
        page.gauge("martlet_disk_bytes", "Size of the disk of the store", usage.diskByteCount)
    }

    /// The metrics without a label are those of the default database.
    private func metricsByDatabase(_ page: inout Page) {
        let databases = database.context.databases
        let member = databases.ofMember
        let named = databases.listed.filter { $0.entry.id == .default || $0.entry.holdsName }
        page.head("martlet_database_online", "gauge", "1 for a database that serves; stopped ones are left out")
        for listed in named where listed.entry.state != .stopped && member?.isElsewhere(listed.entry) != true {
            let serves = (listed.database as? Database)?.status.isReadable ?? false
            page.line("martlet_database_online", "database=\"\(listed.entry.name)\"", serves ? 1 : 0)
        }
        let statuses = databases.all.map { (label: "database=\"\($0.name)\"", status: $0.status) }
        func state(_ name: String, _ help: String, _ value: (DatabaseStatus) -> UInt64) {
            page.head(name, "gauge", help)
            for (label, status) in statuses { page.line(name, label, value(status)) }
        }
        state("martlet_database_master", "1 where this server is the master, by database") {
            $0.role == .master ? 1 : 0
        }
        // So that a database is still known to lack a master when all its holders are down.
        for entry in named.map(\.entry) where entry.state == .online && member?.isElsewhere(entry) == true {
            page.line("martlet_database_master", "database=\"\(entry.name)\"", 0)
        }
        state("martlet_database_writable", "1 while a write that is sent here can commit, by database") {
            $0.obstacle == nil && !$0.isReadOnly ? 1 : 0
        }
        state("martlet_database_lag_transactions", "Commits that are not readable here yet, by database") {
            $0.lagTransactions
        }
        let stores = databases.all.compactMap { open in (try? open.pipeline.readableStore()).map { (open.name, $0) } }
        func gauge(_ name: String, _ help: String, _ value: (Store) -> UInt64) {
            page.head(name, "gauge", help)
            for (database, store) in stores { page.line(name, "database=\"\(database)\"", value(store)) }
        }
        gauge("martlet_database_applied_transaction", "Last readable transaction, by database") {
            $0.applied.transactionID.rawValue
        }
        gauge("martlet_database_nodes", "Nodes, by database") { UInt64($0.nodeCount) }
        gauge("martlet_database_relationships", "Relationships, by database") { UInt64($0.relationshipCount) }
        gauge("martlet_database_overlay_bytes", "Recent changes in memory, by database") { UInt64($0.overlayByteCount) }
        gauge("martlet_database_memory_bytes", "What clients hold of the memory budget, by database") {
            UInt64(clamping: $0.memory.shareByteCount)
        }
    }

    private func databaseMetrics(_ page: inout Page) {
        let status = database.status
        page.gauge("martlet_last_transaction", "Last transaction in the log", status.last.transactionID.rawValue)
        page.gauge("martlet_applied_transaction", "Last readable transaction", status.applied.transactionID.rawValue)
        page.gauge("martlet_epoch", "Number of the mastership", status.epoch.rawValue)
        page.gauge("martlet_lag_transactions", "Committed transactions not readable here yet", status.lagTransactions)
        page.gauge("martlet_lag_milliseconds", "Time this member has known less than the master", status.lag.rawValue)
        page.head("martlet_role", "gauge", "1 for the role this member has")
        for role in [DatabaseStatus.Role.master, .slave, .pending] {
            page.line("martlet_role", "role=\"\(role.rawValue)\"", role == status.role ? 1 : 0)
        }
        healthMetrics(status, &page)
        page.gauge("martlet_members", "Members of the cluster", UInt64(status.members.count))
        page.gauge("martlet_sync_set_members", "Members whose acknowledgements count", UInt64(status.syncSet.count))
        if !status.coordinators.isEmpty {
            page.gauge("martlet_coordinators", "Coordinators of the cluster", UInt64(status.coordinators.count))
            page.gauge(
                "martlet_answering_coordinators", "Coordinators that answer this member",
                UInt64(status.coordinators.filter(\.answers).count))
        }
        if let fetched = status.fetched {
            page.counter(
                "martlet_received_log_bytes_total", "Bytes of log entries that came from masters", fetched.logByteCount)
            page.counter(
                "martlet_received_copy_bytes_total", "Bytes of store copies that came from other members",
                fetched.storeCopyByteCount)
        }
        let writing = database.writingTransactions.counts
        page.counter(
            "martlet_transactions_committed_total", "Writing transactions of all clients of this server",
            UInt64(writing.committed))
        page.counter(
            "martlet_transactions_rolled_back_total", "Those that failed or were rolled back",
            UInt64(writing.rolledBack))
        let transactions = openTransactions.counts
        page.gauge("martlet_open_transactions", "Transactions that clients hold open", UInt64(transactions.open))
        page.counter(
            "martlet_open_transactions_expired_total", "Open transactions rolled back after their idle timeout",
            UInt64(transactions.expired))
        let budget = database.context.memory
        let spill = database.context.spill
        page.gauge("martlet_memory_budget_bytes", "The memory budget", UInt64(budget.limit))
        page.head("martlet_memory_reserved_bytes", "gauge", "What is in use of the memory budget, by use")
        for use in MemoryBudget.Use.allCases {
            page.text += "martlet_memory_reserved_bytes{use=\"\(use.rawValue)\"} \(budget.byteCount(of: use))\n"
        }
        page.counter(
            "martlet_memory_refusals_total", "Requests that the memory budget had no room for",
            UInt64(budget.refusalCount))
        page.gauge("martlet_spill_bytes", "Spilled rows on disk", UInt64(spill?.byteCount ?? 0))
        page.counter(
            "martlet_spilled_bytes_total", "Spilled rows that were written", UInt64(spill?.writtenByteCount ?? 0))
        guard let store = try? database.pipeline.readableStore() else { return }
        page.gauge("martlet_nodes", "Nodes", UInt64(store.nodeCount))
        page.gauge("martlet_relationships", "Relationships", UInt64(store.relationshipCount))
        page.gauge("martlet_overlay_bytes", "Recent changes in memory", UInt64(store.overlayByteCount))
        page.gauge("martlet_durable_transaction", "Last durable transaction", store.durable.transactionID.rawValue)
        page.gauge(
            "martlet_checkpointed_transaction", "Last transaction in the store files",
            store.checkpointed.transactionID.rawValue)
        page.counter("martlet_log_syncs_total", "Group commits: syncs of the transaction log", store.logSyncCount)
        page.head("martlet_log_sync_seconds_total", "counter", "Time that those syncs and their writes took")
        page.text += "martlet_log_sync_seconds_total \(Double(store.logSyncNanoseconds) / 1e9)\n"
        let changes = store.keptChanges
        page.gauge("martlet_captured_change_bytes", "Log files that hold captured changes", changes?.byteCount ?? 0)
        page.gauge(
            "martlet_captured_since_transaction", "Last transaction before the oldest captured change",
            changes?.start.rawValue ?? 0)
        if let space = store.space.reading {
            page.gauge(
                "martlet_spare_disk_bytes", "What writes may still add before they are refused",
                UInt64(clamping: space.spareByteCount))
        }
        page.flag(
            "martlet_disk_short", "Whether less than twice the reserve is spare, so that old log is given up",
            store.space.level != .ample)
        checkpointMetrics(store.checkpointMeter.figures, &page)
        lockMetrics(store.locks.statistics, &page)
    }

    private func checkpointMetrics(_ checkpoints: CheckpointMeter.Figures, _ page: inout Page) {
        page.counter("martlet_checkpoints_total", "Checkpoints that were completed", checkpoints.count)
        page.head("martlet_checkpoint_seconds_total", "counter", "Time that those checkpoints took")
        page.text += "martlet_checkpoint_seconds_total \(Double(checkpoints.totalNanoseconds) / 1e9)\n"
        page.head("martlet_last_checkpoint_seconds", "gauge", "Time that the last checkpoint took")
        page.text += "martlet_last_checkpoint_seconds \(Double(checkpoints.latestNanoseconds) / 1e9)\n"
        page.gauge(
            "martlet_last_checkpoint_timestamp_seconds", "When it ended, since 1970; 0 before the first",
            UInt64(clamping: checkpoints.latestEnd / 1000))
    }

    private func healthMetrics(_ status: DatabaseStatus, _ page: inout Page) {
        let readiness = Readiness(status, isDraining: isDraining())
        page.flag("martlet_writable_master", "Whether writes are ordered here now", readiness.isMaster)
        page.flag("martlet_readable", "Whether reads are served here now", readiness.isReadable)
        page.flag("martlet_writable", "Whether a write sent here now can commit", readiness.isWritable)
        page.flag("martlet_connected", "Whether it serves, and is in touch with a master", readiness.isConnected)
        page.flag("martlet_read_only", "Whether the cluster or this server is read-only", status.isReadOnly)
        page.flag("martlet_drained", "Whether this member is drained", status.isDrained)
        page.flag("martlet_problem", "Whether /hastatus names a problem", status.problem != nil)
        page.flag("martlet_warning", "Whether the loss of one zone would stop writes", status.warning != nil)
        page.head("martlet_write_obstacle", "gauge", "1, with the code of what stops writes here, or none")
        page.line("martlet_write_obstacle", "code=\"\(status.obstacle?.code ?? "none")\"", 1)
    }

    private func lockMetrics(_ locks: LockManager.Statistics, _ page: inout Page) {
        page.counter(
            "martlet_deadlocks_averted_total", "Lock requests refused because waiting would never have ended",
            locks.avertedDeadlockCount)
        page.counter("martlet_lock_waits_total", "Lock requests that had to wait", locks.waitCount)
        page.counter("martlet_lock_timeouts_total", "Lock requests that waited too long", locks.timeoutCount)
        page.head("martlet_lock_wait_seconds_total", "counter", "Time that lock requests waited")
        page.text += "martlet_lock_wait_seconds_total \(Double(locks.waitNanoseconds) / 1e9)\n"
        page.gauge("martlet_locked_entities", "Nodes and relationships that are locked", UInt64(locks.lockedCount))
        page.gauge("martlet_lock_waiters", "Transactions that wait for a lock", UInt64(locks.waitingCount))
    }

    private func requestMetrics(_ requests: RequestMetrics, _ page: inout Page) {
        page.counter(
            "martlet_http_writes_committed_total", "Transactions committed through this server",
            requests.committedWrites.value)
        page.gauge("martlet_http_requests_in_flight", "Requests under way", requests.inFlight.value)
        page.head("martlet_http_errors_total", "counter", "Errors by stable code")
        for (code, count) in requests.errorsByCode { page.line("martlet_http_errors_total", "code=\"\(code)\"", count) }
        let used = requests.routes.filter { route in route.byStatus.contains { $0.value > 0 } }
        page.head("martlet_http_requests_total", "counter", "Requests by route and status")
        for route in used {
            for (index, counter) in route.byStatus.enumerated() where counter.value > 0 {
                let status = index < RequestMetrics.statuses.count ? String(RequestMetrics.statuses[index]) : "other"
                page.line(
                    "martlet_http_requests_total", "route=\"\(route.pattern)\",status=\"\(status)\"", counter.value)
            }
        }
        page.head(
            "martlet_http_request_seconds", "histogram", "Time from the request's head to the end of its response")
        for route in used {
            page.histogram("martlet_http_request_seconds", label: "route=\"\(route.pattern)\"", route.durations)
        }
    }

    private func boltMetrics(_ bolt: BoltMetrics, _ page: inout Page) {
        page.gauge("martlet_bolt_connections", "Open Bolt connections", bolt.openConnections.value)
        page.counter("martlet_bolt_connections_total", "Bolt connections so far", bolt.acceptedConnections.value)
        page.head("martlet_bolt_errors_total", "counter", "Failures that Bolt clients were told of, by code")
        for (code, count) in bolt.errorCounts.sorted(by: { $0.key < $1.key }) {
            page.line("martlet_bolt_errors_total", "code=\"\(code)\"", count)
        }
        page.head(
            "martlet_bolt_statement_seconds", "histogram", "Time from a statement's arrival to its last row")
        page.histogram("martlet_bolt_statement_seconds", label: nil, bolt.statements)
    }

    private struct Page {
        var text = ""

        mutating func head(_ name: String, _ type: String, _ help: String) {
            text += "# HELP \(name) \(help)\n# TYPE \(name) \(type)\n"
        }

        mutating func line(_ name: String, _ labels: String, _ value: UInt64) {
            text += "\(name){\(labels)} \(value)\n"
        }

        mutating func gauge(_ name: String, _ help: String, _ value: UInt64) {
            head(name, "gauge", help)
            text += "\(name) \(value)\n"
        }

        mutating func flag(_ name: String, _ help: String, _ holds: Bool) { gauge(name, help, holds ? 1 : 0) }

        mutating func histogram(_ name: String, label: String?, _ durations: DurationHistogram) {
            let bounds = DurationHistogram.boundsMicroseconds.map { (Double($0) / 1_000_000).description } + ["+Inf"]
            var sum: UInt64 = 0
            for (bound, count) in zip(bounds, durations.counts) {
                sum += count
                line(name + "_bucket", (label.map { $0 + "," } ?? "") + "le=\"\(bound)\"", sum)
            }
            let labels = label.map { "{\($0)}" } ?? ""
            text += "\(name)_sum\(labels) \(Double(durations.sumNanoseconds) / 1e9)\n\(name)_count\(labels) \(sum)\n"
        }

        mutating func counter(_ name: String, _ help: String, _ value: UInt64) {
            head(name, "counter", help)
            text += "\(name) \(value)\n"
        }
    }
}
