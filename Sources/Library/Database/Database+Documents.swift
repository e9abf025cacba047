internal import FileSystem
internal import Glibc
package import GraphModel
package import QueryEngine
package import Storage

extension Database: DocumentOpening {
    package func open(_ address: String, _ control: ExecutionControl) throws(GraphError) -> DocumentBytes {
        let bytes: DocumentBytes
        if address.lowercased().hasPrefix("file:") {
            bytes = try openFile(address)
        } else if let download = options.download {
            bytes = try download(address, control)
        } else {
            throw GraphError(.externalResource, "LOAD CSV reads only addresses that begin with file:/// here")
        }
        return { buffer throws(GraphError) in
            try control.check()
            return try bytes(buffer)
        }
    }

    private func openFile(_ address: String) throws(GraphError) -> DocumentBytes {
        func fail(_ why: String) -> GraphError { GraphError(.externalResource, "\(address) is not loaded: \(why)") }
        guard let directory = options.importDirectory else {
            throw fail("no directory is open to LOAD CSV; server.directories.import names one")
        }
        let path = address.dropFirst("file:".count)
        guard !path.hasPrefix("//") || path.hasPrefix("///") else { throw fail("write file:/// with three slashes") }
        guard let decoded = try? percentDecoded(path) else { throw fail("write % as %25") }
        guard Glibc.access(directory, X_OK) == 0 || errno != EACCES else {
            throw fail(
                "the server, as user \(geteuid()), may not enter the import directory: change its owner or its mode")
        }
        let file: StreamedFile?
        do throws(FileError) { file = try .regular(decoded, below: directory) } catch {
            throw fail(error.detail)
        }
        // One answer for both, so that nobody learns which files there are outside.
        guard let file else { throw fail("there is no such file within the import directory") }
        return { buffer throws(GraphError) in
            do throws(FileError) { return try file.read(into: buffer) } catch { throw fail(error.detail) }
        }
    }
}
