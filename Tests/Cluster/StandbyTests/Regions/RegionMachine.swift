import Coordination
import Database
import FileSystem
import GraphModel
import Replication
import Standby
import Storage
import TestSupport

/// One server of a ``RegionWorld``, with its disk and its configuration. Nobody changes that after a switch.
final class RegionMachine {
    static var storeOptions: Store.Options {
        var options = Store.Options()
        options.usesLogThread = false
        options.nodeRangeBits = 6
        options.relationshipRangeBits = 6
        options.logRotationByteCount = 4 << 10
        options.logPreallocationByteCount = 2 << 10
        options.logRetention = .bytes(4 << 10)
        return options
    }

    let id: MemberID
    let index: Int
    let region: Int
    let name: String
    let layout = InstallationLayout(location: "data/graph.db")
    unowned let world: RegionWorld
    private(set) var disk = DirectoryDisk()
    private(set) var process: RegionProcess?
    /// Its region is destroyed for the time being.
    var isLost = false

    init(_ id: MemberID, index: Int, region: Int, in world: RegionWorld) {
        self.id = id
        self.index = index
        self.region = region
        self.world = world
        name = "\(region == 0 ? "a" : "b")\(id.rawValue)"
    }

    var address: String { "\(name):6001" }
    var backupAddress: String { "\(name):6362" }
    var coordinatorAddress: String { "\(name):5001" }
    var coordinators: [String] { world.regions[region].prefix(3).map(\.coordinatorAddress) }
    var clusterName: String { "region\(region)" }
    /// `ha.standby_of`
    var configuredPrimary: [String] { region == 0 ? [] : world.regions[0].map(\.backupAddress) }

    /// nil while it is down, starts or stands still.
    var answering: (any RegionServer)? { process.flatMap { $0.isPaused ? nil : $0.server } }

    // MARK: Files

    var files: InstallationFiles {
        InstallationFiles(DatabaseDirectories(beside: layout.location, fileSystem: disk, options: Self.storeOptions))
    }

    func directory(of database: DatabaseID) -> StoreDirectory {
        StoreDirectory(path: layout.path(of: database), fileSystem: disk)
    }

    func options(of database: DatabaseID) -> Store.Options {
        var options = Self.storeOptions
        options.createsReferenceNode = database == .default
        return options
    }

    func makeDirectories() throws(GraphError) {
        try translatingErrors(of: disk.createDirectory(layout.directory))
        try translatingErrors(of: disk.syncDirectory(parentDirectory(layout.directory)))
    }

    /// nil if there is none.
    func openStore(of database: DatabaseID, _ options: Store.Options) throws(GraphError) -> Store? {
        try directory(of: database).recover()
        let path = layout.path(of: database)
        return Store.exists(path, fileSystem: disk) ? try Store.open(path, fileSystem: disk, options: options) : nil
    }

    /// Puts a copy beside the store. Returns its last transaction.
    @discardableResult
    func fetchCopy(of database: DatabaseID, from address: String) throws(GraphError) -> TransactionID {
        guard let source = world.machine(at: address), world.connects(self, source),
            let store = source.answering?.store(of: database)
        else { throw GraphError(.network, "\(address) sends no copy") }
        try directory(of: database).prepareCopy()
        try store.beginCopy().write(to: directory(of: database).copyPath, on: disk)
        return store.applied.transactionID
    }

    var record: StandbyRecord? {
        (try? disk.readAll(layout.location + StandbyRecord.suffix)).flatMap { try? StandbyRecord(decoding: $0) }
    }

    func write(_ record: StandbyRecord) throws(GraphError) {
        try translatingErrors(of: disk.replace(layout.location + StandbyRecord.suffix, with: record.encode()))
    }

    func newRecord() throws(GraphError) -> StandbyRecord {
        var record = StandbyRecord(id: StandbyID(world.random.next() | 1))
        record.unproven = Set(try layout.databasesWithStores(disk))
        return record
    }

    // MARK: Its process

    func start(hasChangedSides: Bool = false) {
        guard process == nil, !isLost else { return }
        let started = RegionProcess(on: self, hasChangedSides: hasChangedSides)
        process = started
        started.attempt { try started.start() }
    }

    /// It starts again within the same program, on the other side.
    func restart() {
        process?.server?.close()
        end()
        world.after(20 + world.draw(upTo: 80)) { [self] in start(hasChangedSides: true) }
    }

    /// What was written is still in the machine's cache.
    func kill() {
        world.note("\(name) is killed")
        end()
    }

    func losePower() {
        world.note("\(name) loses power")
        disk = disk.crashClone(using: &world.random)
        end()
    }

    private func end() {
        guard let ended = process.take() else { return }
        ended.end()
        disk.restartProcess()
        for other in world.regions[region] where world.connects(self, other) {
            guard let peer = other.process else { continue }
            peer.later(world.draw(upTo: 3)) { [address] in peer.server?.linkDown(address) }
        }
    }
}
