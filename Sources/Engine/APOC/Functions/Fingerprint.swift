internal import Cryptography
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.hashing.fingerprint`. Programs store its results, so the bytes that go into the digest are those of APOC.
struct Fingerprint {
    static let function = UserFunction(
        "apoc.hashing.fingerprint", [.any("object"), .strings("excludedPropertyKeys", .list([]))], .string,
        traits: [.takesNull, .searchesGraph],
        "The MD5 digest of a value. For an entity it covers the content, and not the id."
    ) { context, arguments throws(GraphError) in
        let fingerprint = Fingerprint(
            excludedKeys: Set(try arguments.strings(1).map(CodeUnitKey.init)), context: context)
        return .string(try fingerprint.digest(of: arguments[0]))
    }

    let excludedKeys: Set<CodeUnitKey>
    let context: any ProcedureContext

    private func digest(of value: Value) throws(GraphError) -> String {
        var bytes: [UInt8] = []
        try append(value, to: &bytes)
        let digest = Crypto.digest(bytes, named: "md5")
        if digest.isEmpty {
            throw GraphError(.argumentError, "apoc.hashing.fingerprint: this system's OpenSSL does not offer MD5")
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
        case .map: try appendProperties(of: value, to: &bytes)
        case .node(let id):
            bytes += context.labels(of: id).sorted { codeUnitOrder($0, $1) < 0 }.joined().utf8
            try appendProperties(of: value, to: &bytes)
        case .relationship(let id):
            let record = try context.record(id)
            bytes += context.type(of: record).utf8
            bytes += try digest(of: .node(record.start)).utf8
            bytes += try digest(of: .node(record.end)).utf8
            try appendProperties(of: value, to: &bytes)
        case .boolean, .integer, .float, .string, .temporal, .point: bytes += value.javaText.utf8
        }
    }

    private func appendProperties(of owner: Value, to bytes: inout [UInt8]) throws(GraphError) {
        let kept = try context.properties(of: owner).filter { !excludedKeys.contains(CodeUnitKey($0.key)) }
        for (key, value) in kept.sorted(by: { codeUnitOrder($0.key, $1.key) < 0 }) {
            bytes += key.utf8
            bytes += try digest(of: value).utf8
        }
        context.releaseReads()
    }
}
