internal import FileSystem
package import GraphModel

// What follows from Neo4j's keys and from the container image, once all sources are read.
extension Configuration {
    /// A file beside a store that was created with logins, so that they stay its default.
    private static let loginsSuffix = ".logins"
    private static let imageSource = "the image's default"

    /// Gives the image's defaults to the settings that nobody has named.
    mutating func applyDefaults(of image: ContainerImage) {
        let defaults = [
            Settings.webAddress.name: ContainerImage.listenAddress,
            Settings.importDirectory.name: image.importDirectory,
            Settings.requestLogFile.name: image.logDirectory.map { $0 + "/http.log" },
            Settings.compatibility.name: image.followsNeo4j ? "neo4j" : nil,
            // An engine kills a container 10 s after it has asked it to stop.
            Settings.stopLimit.name: image.followsNeo4j && value(Settings.mode) == .single ? "6s" : nil,
        ]
        for case (let key, let text?) in defaults where entries[key] == nil {
            entries[key] = Entry(text: text, source: Self.imageSource)
        }
    }

    /// Throws `.configuration` for a restriction of Neo4j that cannot be put into force.
    mutating func applyRestrictions() throws(GraphError) {
        self = try Neo4jRestrictions(applyingTo: self).configuration
    }

    /// Where Bolt listens unless it has a host of its own. In Neo4j the address of HTTP says nothing about that of Bolt.
    var defaultListenAddress: String {
        guard entries[Settings.webAddress.name]?.otherKey == Neo4j5Keys.httpListenAddress else {
            return value(Settings.webAddress)
        }
        let named = neo4jEntries[Neo4j5Keys.defaultListenAddress].map { Neo4jValue.address($0.text).host }
        return named.flatMap(Parse.text) ?? (image == nil ? value(Settings.webAddress) : ContainerImage.listenAddress)
    }

    // MARK: The store

    /// Sets the store's location by a ``StoreSearch``, and notes what must keep the server from starting.
    mutating func findStore() {
        let configured = neo4jEntries[Neo4j5Keys.dataDirectory].map { absolute($0.text) }
        var dataDirectories = image?.dataDirectories ?? []
        if let configured, !dataDirectories.contains(configured) { dataDirectories.insert(configured, at: 0) }
        if dataDirectories.isEmpty { dataDirectories = [parentDirectory(path(Settings.location))] }
        let search = StoreSearch(
            named: isSet(Settings.location) ? path(Settings.location) : nil, dataDirectories: dataDirectories,
            earlier: image == nil ? path(Settings.location) : dataDirectories[0] + "/graph.db",
            databaseName: value(Settings.databaseName))

        let location = search.found.first ?? search.preferred
        if location != path(Settings.location) {
            let source = search.found.isEmpty ? "the data directory" : "an existing store"
            entries[Settings.location.name] = Entry(text: absolutePath(location), source: source)
        }
        if search.found.count > 1 {
            refusalToStart =
                "there are stores in \(search.found.joined(separator: " and ")): move away all but one with the files beside them, or name one in \(Settings.location.key.environmentName)"
        } else if location != search.preferred {
            warnings.append(
                "the store stays in \(location), although a new one would be in \(search.preferred). To have it there, stop the server and run: mv \(location)* \(parentDirectory(search.preferred))/"
            )
        }
        guard let (data, name) = search.neo4jStore else { return }
        if search.found.isEmpty {
            let start = image == nil ? "martlet" : "this image, with the same volumes, as: martlet"
            refusalToStart =
                "\(data)/databases/\(name) is a store of Neo4j, which has to be imported once. Run \(start) import --neo4j \(data) --database \(name) --into \(location)"
        } else {
            warnings.append("the store of Neo4j in \(data)/databases/\(name) is not used; \(location) is")
        }
    }

    // MARK: Logins

    /// Neo4j asks for a password unless it is told not to. So does a store that is created here; one that an earlier
    /// release has served without logins keeps its clients. Members of a cluster have to agree, and so get no default.
    ///
    /// - Parameter variableWithoutLogins: `NEO4J_AUTH` or its like, if it says `none`.
    mutating func applyDefaultForLogins(variableWithoutLogins: String?) {
        guard value(Settings.mode) == .single else { return }
        let location = path(Settings.location)
        let isNew = !StoreSearch.holdsStore(location)
        if !isSet(Settings.authEnabled), variableWithoutLogins == nil,
            isNew || POSIXFileSystem().exists(location + Self.loginsSuffix)
        {
            entries[Settings.authEnabled.name] = Entry(text: "true", source: "Neo4j's default")
        }
        keepsLogins = isNew && value(Settings.authEnabled)
    }

    /// Does what has to precede the opening of the store. Throws `.configuration` where the wrong graph might be served.
    func prepareStart() throws(GraphError) {
        // Also before a refusal: the import that it asks for creates the store.
        if keepsLogins { try Self.noteLogins(of: path(Settings.location)) }
        if let refusalToStart { throw GraphError(.configuration, refusalToStart) }
        applyFormsOfValues()
    }

    /// In the image, gives a store that a tool is about to create the default for logins that a server's new store has.
    package static func noteNewStore(at location: String, environment: [String: String]) throws(GraphError) {
        guard ContainerImage(environment) != nil, !StoreSearch.holdsStore(location) else { return }
        try noteLogins(of: location.hasSuffix("/") ? String(location.dropLast()) : location)
    }

    private static func noteLogins(of location: String) throws(GraphError) {
        let text = "Clients of this store log in, unless \(Settings.authEnabled.name)=false or NEO4J_AUTH=none.\n"
        let fileSystem = POSIXFileSystem()
        do throws(FileError) {
            try fileSystem.createDirectory(parentDirectory(location))
            try fileSystem.replace(location + loginsSuffix, with: Array(text.utf8))
        } catch { throw GraphError(error) }
    }
}
