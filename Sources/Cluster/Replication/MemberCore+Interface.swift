public import Coordination
public import GraphModel

// What goes into a step of the core, and what comes out.
extension MemberCore {
    public enum Event: Sendable {
        case tick
        /// Everything at hand has been handled: what was put together may leave.
        case flush
        case received(ReplicationMessage, from: MemberID)
        case registerObserved(ClusterRegister)
        /// The connection to a member's process ended.
        case linkDown(MemberID)
        /// A new connection to a member was refused by its machine: no process listens there.
        case connectionRefused(MemberID)
        /// The log is on disk up to its durable position.
        case durable
        /// A `persist` is over, and has held this member up for so long.
        case persisted(after: Milliseconds)
        /// The entry that begins this member's epoch is in its log.
        case epochStarted(TransactionID)
        /// Entries up to here were sent to a member.
        case shipped(to: MemberID, through: TransactionID, byteCount: Int)
        /// The log no longer holds what the member needs next.
        case shipImpossible(to: MemberID)
        /// A member has taken a part of large entries.
        case transferAdvanced(to: MemberID)
        /// A member's client waits until it can read this transaction.
        case awaited(TransactionID, by: MemberID)
        case storeCopyFinished
        /// `isBack`: the store that was to be replaced is in use again.
        case storeCopyFailed(isBack: Bool)
        /// The store was created for a cluster that this member founds.
        case storeCreated
        /// Somebody asks for another master; nil: any.
        case handOver(to: MemberID?)
        /// The same from an operator, whose choice no failback undoes.
        case switchOver(to: MemberID?)
        /// A transaction was ordered for a client of that member, which wants it without waiting for its next pull.
        case ordered(TransactionID, for: MemberID)
        /// Another member has heard from this one that it had applied so much, which is more than its log has.
        case remembered(LogPosition, by: MemberID)
        /// Reading came upon damage in the store.
        case storeDamaged
        /// An operator takes a member out of the cluster.
        case removeMember(MemberID)
        /// An operator says that the members which do not answer are gone for good.
        case takeOver
        /// The log is to hold what needs this version of the protocol.
        case versionWanted(UInt16)
    }

    public enum Action: Sendable, Equatable {
        case persist(MemberHardState)
        /// Write down, without waiting for the disk, that this was acknowledged: it outlives the process, and a log that ends
        /// earlier then has lost something.
        case noteAcknowledged(LogPosition)
        case send(ReplicationMessage, to: MemberID)
        /// To a process whose id is this member's own.
        case sendTo(String, ReplicationMessage)
        /// Read the entries after a transaction and send them with this envelope; then report `shipped`.
        case ship(to: MemberID, after: TransactionID, ReplicationMessage.Append, maximumByteCount: Int)
        case truncate(after: TransactionID)
        case append([LogRecord])
        case apply(upTo: TransactionID)
        /// Clients may be told that everything up to here is committed.
        case acknowledge(upTo: TransactionID)
        case compareAndSet(expected: UInt64, ClusterRegister)
        case becameMaster(Epoch, commitPoint: TransactionID)
        /// Whatever this member ordered and did not acknowledge has an unknown outcome, unless it has handed that over.
        case steppedDown(Epoch, handedOver: TransactionID)
        case following(MemberID, Epoch)
        /// Create an empty store with this id; then report `storeCreated`.
        case createStore(StoreID)
        /// Replace the store by a copy of that member's. `setAside`: it has what the cluster has not, and is kept.
        case startStoreCopy(from: MemberID, setAside: Bool)
        /// This process does not belong to the cluster; the text names both values.
        case refuse(String)
        /// One line for the operator.
        case note(NoteLevel, String)
        /// A state that the protocol excludes: a fault in this code. The simulator stops there.
        case impossible(String)

        static func note(_ line: String) -> Action { .note(.info, line) }
    }
}
