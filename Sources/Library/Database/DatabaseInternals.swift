/// Not for applications. It lets `Martlet` deprecate these types, although the class `Database` hides this module's name.
@_documentation(visibility: internal)
public enum DatabaseInternals {
    public typealias ClusterMemberType = ClusterMember
    public typealias CommitPipelineType = CommitPipeline
    public typealias CommitRequestType = CommitRequest
    public typealias DetachedTransactionType = DetachedTransaction
    public typealias SingleDatabaseType = SingleDatabase
    public typealias WorkerPoolType = WorkerPool
}
