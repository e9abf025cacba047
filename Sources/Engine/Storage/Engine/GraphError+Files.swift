package import FileSystem
package import GraphModel

extension GraphError {
    /// The error for users that a failed file operation leads to. Data that the disk can no longer read counts as
    /// damaged, like data with a wrong checksum.
    package init(_ error: FileError) {
        switch error.kind {
        case .locked: self.init(.storeLocked, error.description)
        case .io where error.operation == "read": self.init(.corrupt, error.description)
        case .notFound, .exists, .noSpace, .io, .permission, .crashed, .other: self.init(.storageIO, error.description)
        }
    }
}

/// Does one thing with files, in a function that throws the errors of the database.
package func translatingErrors<R>(of work: @autoclosure () throws(FileError) -> R) throws(GraphError) -> R {
    do throws(FileError) { return try work() } catch { throw GraphError(error) }
}
