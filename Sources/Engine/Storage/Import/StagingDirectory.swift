internal import FileSystem
package import GraphModel

/// Builds a store in a subdirectory and moves it up at the end. So nobody opens a store that lacks its indexes.
package enum StagingDirectory {
    private static let name = "import.incomplete"

    /// The directory must be empty or missing, and is empty again after an error.
    ///
    /// - Parameter body: gets a scratch directory, and leaves a closed store in its subdirectory `store`.
    package static func build<R>(_ directory: String, _ body: (String) throws(GraphError) -> R) throws(GraphError) -> R
    {
        let (fileSystem, work) = (POSIXFileSystem(), directory + "/" + name)
        try translatingErrors(of: fileSystem.createDirectory(directory))
        if let other = try translatingErrors(of: fileSystem.list(directory)).first {
            throw GraphError(.storageIO, "\(directory) is not empty (\(other)); name a new directory")
        }
        do throws(GraphError) {
            let result = try body(work)
            try translatingErrors(of: moveUp(work + "/store", to: directory))
            try translatingErrors(of: fileSystem.removeTree(work))
            return result
        } catch {
            for file in (try? fileSystem.list(directory)) ?? [] where file == name || Store.isOwn(file) {
                try? fileSystem.removeTree(directory + "/" + file)
            }
            throw error
        }
    }

    private static func moveUp(_ store: String, to directory: String) throws(FileError) {
        let fileSystem = POSIXFileSystem()
        let others = try fileSystem.list(store).filter { Store.isContent($0) && $0 != Store.manifestName }
        for names in [others, [Store.manifestName]] {
            for name in names { try fileSystem.rename(store + "/" + name, to: directory + "/" + name) }
            try fileSystem.syncDirectory(directory)
        }
    }
}
