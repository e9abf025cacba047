import FileSystem
import GraphModel
import Replication
import Storage

extension SimulatedNode {
    /// Takes a copy of another node's store.
    func copyStore(of source: SimulatedNode) -> Result<Store, GraphError> {
        guard let sourceStore = source.engine?.store else {
            return .failure(GraphError(.network, "the source has no store"))
        }
        return Result { () throws(GraphError) -> Store in
            let copy = sourceStore.beginCopy()
            let directory = "\(prefix)store.\(incarnation).\(cluster.now)"
            let target = try StoreCopyTarget(
                directory: directory, fileSystem: disk, manifest: copy.manifest,
                logPreallocationByteCount: storeOptions.logPreallocationByteCount)
            for (index, file) in copy.files.enumerated() {
                try target.write(file.name, try copy.read(index, from: 0, maximumByteCount: Int(file.byteCount)))
            }
            var position = copy.basePosition.transactionID
            while true {
                let records = try copy.records(after: position, maximumByteCount: 4096)
                guard let last = records.last else { break }
                try target.append(records)
                position = last.position.transactionID
            }
            _ = try target.finish()
            var options = storeOptions
            options.appliesWholeLog = true
            return try adopt(directory: directory, options)
        }
    }
}
