internal import FileSystem
internal import GraphModel

/// What `conf/coord.cfg` of the manual says of the coordinators (22.5.2): each one has a line `server.N=host:port:port`, and the
/// file `myid` in its data directory says which one it is.
struct CoordinatorFile {
    static let name = "coord.cfg"
    /// The manual's example; the file names it where it is another one.
    private var directory = "data/coordinator"
    /// By number, where the others reach it. The second port of a line was for elections, which need none of their own.
    private var addresses: [Int: String] = [:]

    /// Takes a key of this file; false when it is none.
    mutating func take(_ key: String, _ text: String, _ source: String) throws(GraphError) -> Bool {
        if key == "dataDir" {
            directory = text
            return true
        }
        guard key.hasPrefix("server."), let number = Int(key.dropFirst("server.".count)) else { return false }
        let parts = text.split(separator: ":")
        guard (2...3).contains(parts.count), let address = Parse.address("\(parts[0]):\(parts[1])") else {
            throw GraphError(.configuration, "\(source): \(key)=\(text) is not valid; allowed: host:port:port")
        }
        addresses[number] = address
        return true
    }

    /// The same in Martlet's own settings. Throws `.configuration` when nothing says which coordinator this is.
    ///
    /// - Parameter home: the directory that relative paths start at.
    func settings(home: String) throws(GraphError) -> [(key: String, text: String)] {
        // Somebody's own file of this name.
        if addresses.isEmpty { return [] }
        let path = (directory.hasPrefix("/") ? directory : home + "/" + directory) + "/myid"
        let text = String(String(decoding: (try? POSIXFileSystem().readAll(path)) ?? [], as: UTF8.self).trimmingSpaces)
        guard let number = Int(text), let own = addresses[number] else {
            let numbers = addresses.keys.sorted().map(String.init).joined(separator: ", ")
            throw GraphError(
                .configuration,
                "\(path) must hold the number of this coordinator, one of \(numbers); it holds \"\(text)\"")
        }
        let all = addresses.sorted { $0.key < $1.key }.map(\.value).joined(separator: ",")
        return [
            (Settings.coordinators.name, all), (Settings.coordinator.name, own),
            // The directory that the manual has emptied to begin anew (22.2.4).
            (Settings.location.name, directory + "/version-2/register"),
        ]
    }
}
