public import Database
public import Storage

// Releases exported these types by accident. The aliases shadow them, so that programs still compile, with a warning.

@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias ClusterMember = DatabaseInternals.ClusterMemberType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias CommitPipeline = DatabaseInternals.CommitPipelineType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias CommitRequest = DatabaseInternals.CommitRequestType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias DetachedTransaction = DatabaseInternals.DetachedTransactionType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias SingleDatabase = DatabaseInternals.SingleDatabaseType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias WorkerPool = DatabaseInternals.WorkerPoolType
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias GraphChecksum = Storage.GraphChecksum
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias IDReserve = Storage.IDReserve
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LocalCommitter = Storage.LocalCommitter
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockAuthority = Storage.LockAuthority
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockBatch = Storage.LockBatch
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockCycle = Storage.LockCycle
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockSession = Storage.LockSession
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockSessionID = Storage.LockSessionID
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LockWait = Storage.LockWait
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias LogDump = Storage.LogDump
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias MarkedGraph = Storage.MarkedGraph
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias NodeSet = Storage.NodeSet
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias Sequencer = Storage.Sequencer
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias StoreCopySource = Storage.StoreCopySource
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias StoreCopyTarget = Storage.StoreCopyTarget
@available(*, deprecated, message: "an internal type: use GraphDatabase")
public typealias WriteOptions = Storage.WriteOptions
