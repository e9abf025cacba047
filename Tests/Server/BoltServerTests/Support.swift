import Database
import FileSystem
import GraphModel
import Storage

func storeInMemory() throws -> Store {
    var options = Store.Options()
    // The simulated disk copies what is preallocated.
    options.logPreallocationByteCount = 64 << 10
    return try Store.open("/store", fileSystem: CrashableFileSystem(), options: options)
}

/// A transaction for values that need none.
func emptyTransaction() throws -> Transaction { emptySnapshot.beginRead() }

private let emptySnapshot: Snapshot = {
    guard let store = try? storeInMemory() else { preconditionFailure("no store in memory") }
    return store.snapshot()
}()
