public import Coordination
public import FileSystem
public import GraphModel
public import Storage

/// What a member needs from the world around it: the server gives threads and sockets, the simulator virtual ones.
public protocol MemberHost: AnyObject {
    func send(_ frame: [UInt8], to address: String)
    /// The wall clock, ms since 1970: stamped on entries, decides nothing.
    func entryTimestamp() -> Int64
    /// One line for the operator's log.
    func note(_ level: NoteLevel, _ line: String)
    /// The protocol excludes what happened: a fault in Martlet itself. A server logs it and goes on, a test fails.
    func impossible(_ what: String)
    /// The process cannot go on: the disk failed, or it does not belong to this cluster.
    func failed(_ error: GraphError)
    /// Opens an empty store with this id.
    func createStore(_ id: StoreID) throws(GraphError) -> Store
    /// Begins to replace the store by a copy of a member's; the end is reported by ``MemberEngine/storeCopied(_:now:)``.
    /// `setAside` keeps the present store under another name.
    func startStoreCopy(from member: ClusterRegister.Member, storeID: StoreID, setAside: Bool)
    /// Runs work that replaces a file on the engine's thread. Returns how long the disk has taken.
    func waitForDisk(_ work: () throws(FileError) -> Void) throws(FileError) -> Milliseconds
    /// Runs long work on another thread.
    func offload(_ work: @escaping @Sendable () -> Void)
    /// Brings work back to the engine: the closure may be called on any thread, the work runs later on the engine's.
    var resume: @Sendable (@escaping @Sendable (MemberEngine, Instant) -> Void) -> Void { get }
}
