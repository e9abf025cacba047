internal import Cryptography
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.hashing.*`. Programs store their results, so the bytes that go into a digest are those of APOC.
struct Fingerprint {
    static let functions: [UserFunction] = [
        UserFunction(
            "apoc.hashing.fingerprint", [.any("object"), .strings("excludedPropertyKeys", .list([]))], .string,
            traits: [.takesNull, .searchesGraph],
            "The MD5 digest of a value. For an entity it covers the content, and not the id."
        ) { context, arguments throws(GraphError) in
            var fingerprint = Fingerprint(context)
            fingerprint.ofMaps.excluded = Set(try arguments.strings(1).map(CodeUnitKey.init))
            return .string(try fingerprint.digest(of: arguments[0]))
        },
        UserFunction(
            "apoc.hashing.fingerprinting", [.any("object"), .config], .string, traits: [.takesNull, .searchesGraph],
            "The digest of a value. Of an entity it covers only what the options name, unless `strategy` is EAGER."
        ) { context, arguments throws(GraphError) in
            let fingerprint = try arguments.options(1, context) { options throws(GraphError) in
                try Fingerprint(context, &options)
            }
            return .string(try fingerprint.digest(of: arguments[0]))
        },
        UserFunction(
            "apoc.hashing.fingerprintGraph", [.strings("propertyExcludes", .list([]))], .string,
            traits: [.takesNull, .searchesGraph, .volatile], "The MD5 digest of the whole graph, whatever its ids are."
        ) { context, arguments throws(GraphError) in
            var fingerprint = Fingerprint(context)
            fingerprint.ofMaps.excluded = Set(try arguments.strings(0).map(CodeUnitKey.init))
            return .string(try fingerprint.digestOfGraph())
        },
    ]

    /// Which properties count. An empty set of included keys stands for all.
    private struct KeyChoice {
        var included: Set<CodeUnitKey> = []
        var excluded: Set<CodeUnitKey> = []

        var isEmpty: Bool { included.isEmpty && excluded.isEmpty }

        func has(_ key: String) -> Bool {
            (included.isEmpty || included.contains(CodeUnitKey(key))) && !excluded.contains(CodeUnitKey(key))
        }

        mutating func add(_ other: KeyChoice) {
            included.formUnion(other.included)
            excluded.formUnion(other.excluded)
        }
    }

    /// The choices for nodes, or for relationships.
    private struct EntityChoice {
        var ofAll: KeyChoice = KeyChoice()
        /// By label or type.
        var byName: [CodeUnitKey: KeyChoice] = [:]
    }

    private enum Strategy: String, CaseIterable { case eager, lazy }

    private let context: any ProcedureContext
    private var algorithm: String = "MD5"
    /// Whether labels, types and properties count although no option names them.
    private var isEager: Bool = true
    /// The keys that it excludes are also left out of entities.
    private var ofMaps: KeyChoice = KeyChoice()
    private var ofNodes: EntityChoice = EntityChoice()
    private var ofRelationships: EntityChoice = EntityChoice()

    private init(_ context: any ProcedureContext) { self.context = context }

    private init(_ context: any ProcedureContext, _ options: inout ProcedureOptions) throws(GraphError) {
        self.context = context
        algorithm = try options.string("digestAlgorithm") ?? algorithm
        isEager = try options.choice("strategy") == Strategy.eager
        ofMaps = try Self.keyChoice("map", &options)
        ofNodes = try Self.entityChoice("node", all: "allNodes", &options)
        ofRelationships = try Self.entityChoice("rel", all: "allRels", &options)
    }

    private static func keyChoice(_ noun: String, _ options: inout ProcedureOptions) throws(GraphError) -> KeyChoice {
        let included = try options.strings(noun + "AllowList") ?? []
        let excluded = try options.strings(noun + "DisallowList") ?? []
        return KeyChoice(included: Set(included.map(CodeUnitKey.init)), excluded: Set(excluded.map(CodeUnitKey.init)))
    }

    private static func entityChoice(_ noun: String, all: String, _ options: inout ProcedureOptions) throws(GraphError)
        -> EntityChoice
    {
        var choice = EntityChoice(ofAll: try keyChoice(all, &options))
        for (option, includes) in [(noun + "AllowMap", true), (noun + "DisallowMap", false)] {
            let given = options.value(option) ?? .noOptions
            guard case .map(let map) = given else { throw options.wrong(option, "a map of lists", given) }
            for (name, list) in map.entries {
                let keys = Set(list.asList.map { CodeUnitKey($0.scalarText) })
                choice.byName[CodeUnitKey(name), default: KeyChoice()].add(
                    includes ? KeyChoice(included: keys) : KeyChoice(excluded: keys))
            }
        }
        return choice
    }

    private func digest(of value: Value) throws(GraphError) -> String {
        var bytes: [UInt8] = []
        try append(value, to: &bytes)
        return try digest(ofBytes: bytes)
    }

    /// The nodes in the order of their digests. After each come the ends and the digests of the relationships that leave it.
    private func digestOfGraph() throws(GraphError) -> String {
        // The text of a digest, its entries in a table and a list, and its copy among the bytes.
        let digestByteCount = 256
        var digests: [NodeID: String] = [:]
        var heldByteCount = 0
        defer { context.release(heldByteCount) }
        func held(digestOf entity: Value) throws(GraphError) -> String {
            heldByteCount += digestByteCount
            try context.hold(digestByteCount)
            return try digest(of: entity)
        }
        try context.forEachNode { node throws(GraphError) in digests[node] = try held(digestOf: .node(node)) }
        var bytes: [UInt8] = []
        for (node, own) in digests.sorted(by: { ($0.value, $0.key.rawValue) < ($1.value, $1.key.rawValue) }) {
            let leaving = try context.relationships(of: node, .outgoing).map { record throws(GraphError) in
                try digests[record.end, default: ""] + held(digestOf: .relationship(record.id))
            }
            bytes += own.utf8
            for digests in leaving.sorted() { bytes += digests.utf8 }
        }
        return try digest(ofBytes: bytes)
    }

    private func digest(ofBytes bytes: [UInt8]) throws(GraphError) -> String {
        let digest = Crypto.digest(bytes, named: algorithm)
        if digest.isEmpty {
            throw GraphError(
                .argumentError,
                "this system's OpenSSL does not offer the digest \(algorithm.prefix(60)): choose SHA-256")
        }
        return Crypto.hexadecimal(digest).uppercased()
    }

    private func append(_ value: Value, to bytes: inout [UInt8]) throws(GraphError) {
        try context.step(1)
        try context.requireRoom(forValueOf: bytes.count)
        switch value {
        case .null: break
        case .list(let list): for element in list.elements { try append(element, to: &bytes) }
        case .path(let path):
            try append(.list(path.nodes.map(Value.node) + path.relationships.map(Value.relationship)), to: &bytes)
        case .bytes(let own): bytes += own.bytes.flatMap { String(Int8(bitPattern: $0)).utf8 }
        case .map: try appendProperties(of: value, ofMaps, to: &bytes)
        case .node(let id):
            let labels = context.labels(of: id).filter { isEager || ofNodes.byName[CodeUnitKey($0)] != nil }
            bytes += labels.sorted { codeUnitOrder($0, $1) < 0 }.joined().utf8
            try appendProperties(ofEntity: value, named: labels, ofNodes, to: &bytes)
        case .relationship(let id):
            let record = try context.record(id)
            let type = context.type(of: record)
            if isEager || ofRelationships.byName[CodeUnitKey(type)] != nil {
                bytes += type.utf8
                bytes += try digest(of: .node(record.start)).utf8
                bytes += try digest(of: .node(record.end)).utf8
            }
            try appendProperties(ofEntity: value, named: [type], ofRelationships, to: &bytes)
        case .boolean, .integer, .float, .string, .temporal, .point: bytes += value.javaText.utf8
        }
    }

    private func appendProperties(
        ofEntity entity: Value, named names: [String], _ choices: EntityChoice, to bytes: inout [UInt8]
    )
        throws(GraphError)
    {
        var choice = choices.ofAll
        choice.excluded.formUnion(ofMaps.excluded)
        for own in names.compactMap({ choices.byName[CodeUnitKey($0)] }) { choice.add(own) }
        if isEager || !choice.isEmpty { try appendProperties(of: entity, choice, to: &bytes) }
    }

    private func appendProperties(of owner: Value, _ choice: KeyChoice, to bytes: inout [UInt8]) throws(GraphError) {
        let kept = try context.properties(of: owner).filter { choice.has($0.key) }
        for (key, value) in kept.sorted(by: { codeUnitOrder($0.key, $1.key) < 0 }) {
            bytes += key.utf8
            bytes += try digest(of: value).utf8
        }
        context.releaseReads()
    }
}
