public import Database
internal import GraphModel
internal import RESTServer

extension Database.Options {
    /// What the configuration says about running queries.
    public init(_ configuration: Configuration) {
        self.init()
        queryThreadCount = configuration.value(Settings.queryThreads)
        threadCountOfOneQuery = configuration.value(Settings.queryParallelism)
        queryNiceness = configuration.value(Settings.queryNiceness)
        admission.timeout = configuration.value(Settings.queueTimeout)
        limitsByName = configuration.databaseLimits
        queryTimeout = configuration.value(Settings.queryTimeout)
        queryByteCountMaximum = Int(clamping: configuration.value(Settings.queryMemory))
        dialect = configuration.value(Settings.dialect).dialect
        isReadOnly = configuration.value(Settings.readOnly)
        isolation = configuration.value(Settings.isolation)
        lockTimeout = configuration.value(Settings.lockTimeout)
        transactionByteCountMaximum = Int(clamping: configuration.value(Settings.transactionLimit))
        bookmarkTimeout = configuration.value(Settings.bookmarkTimeout)
        commitsBatchesSeparately = configuration.value(Settings.separateBatches)
        operations.answersAsNeo4j = configuration.value(Settings.compatibility) == .neo4j
        operations.defaultsToCypher25 = configuration.value(Settings.defaultLanguage) == .cypher25
        operations.listsLookupIndexes = configuration.value(Settings.lookupIndexes)
        operations.csvHasBackslashEscapes = configuration.value(Settings.csvBackslashEscapes)
        importDirectory = configuration.path(Settings.importDirectory)
        download = CSVDownloads(allowed: configuration.value(Settings.csvSources) ?? []).open
        settings = configuration.descriptions
    }
}

extension RESTService.Options {
    init(_ configuration: Configuration, isClustered: Bool) {
        self.init()
        host = configuration.value(Settings.webAddress)
        connectionCountMaximum = configuration.value(Settings.connectionLimit)
        port = configuration.value(Settings.webPort)
        bodyByteCountMaximum = Int(clamping: configuration.value(Settings.bodyLimit))
        transactionTimeout = configuration.value(Settings.transactionTimeout)
        generatesWADL = configuration.value(Settings.wadl)
        queryAPIHasNeo4jStatuses = configuration.value(Settings.queryAPIStatuses) == .neo4j
        requiresHTTPS = configuration.requiresHTTPS
        if let value = configuration.value(Settings.allowedOrigins) { allowedOrigins = value }
        corsOrigins = configuration.value(Settings.corsOrigins) ?? []
        if let allowed = configuration.value(Settings.documentSources), !allowed.isEmpty {
            let documents = ScriptDocuments(allowed: allowed)
            loadDocument = { address throws(GraphError) in try await documents.load(address) }
        }
        consoleEngines = configuration.value(Settings.consoleEngines).compactMap {
            RESTService.ConsoleEngine(rawValue: $0)
        }
        let directory = configuration.path(Settings.activityLocation)
        activityFile = RESTService.ActivityFile(
            directory.map { $0 + "/activity" } ?? configuration.path(Settings.location) + ".activity")
        self.configuration = configuration.descriptions.map { ($0.name, $0.meaning, $0.value) }
        self.isClustered = isClustered
        installation = configuration.value(Settings.installation).flatMap(Parse.text)
    }
}
