package import FileSystem
internal import GraphModel

/// The locks that some commands need, requested together.
public struct LockBatch: Sendable, Equatable {
    package struct Request: Sendable, Equatable {
        package let key: LockTable.Key
        package var mode: LockMode
        /// Whether the statement is stale if a relationship was created at this node since its snapshot.
        var dependsOnRelationships: Bool
    }

    /// Sorted by key, without duplicates. So two batches alone cannot deadlock.
    package var requests: [Request] = []

    package init(_ requests: some Sequence<Request>) {
        for request in requests.sorted(by: { $0.key.bits < $1.key.bits }) {
            guard let last = self.requests.last, last.key == request.key else {
                self.requests.append(request)
                continue
            }
            self.requests[self.requests.count - 1] = Request(
                key: last.key, mode: last.mode.joined(with: request.mode),
                dependsOnRelationships: last.dependsOnRelationships || request.dependsOnRelationships)
        }
    }

    package init(exclusive key: LockTable.Key) { requests = [Request(key)] }

    package func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(requests.count))
        for request in requests {
            writer.write(request.key.bits)
            writer.write(request.mode == .exclusive)
            writer.write(request.dependsOnRelationships)
        }
    }

    package init(decoding reader: inout ByteReader) throws(MalformedBytes) {
        for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 10)) {
            requests.append(
                Request(
                    key: .init(bits: try reader.read()), mode: try reader.readBool() ? .exclusive : .attaching,
                    dependsOnRelationships: try reader.readBool()))
        }
    }
}

extension LockBatch.Request {
    init(_ key: LockTable.Key, _ mode: LockMode = .exclusive) {
        self.init(key: key, mode: mode, dependsOnRelationships: mode == .exclusive)
    }
}

// Predicate locks protect what does not exist yet: a unique value, a merged pattern. Their keys are hashes with the
// highest bit set, which no entity has. A collision only causes a wait.
extension LockTable.Key: CustomStringConvertible {
    private static let predicateBit: UInt64 = 1 << 63
    private static let wholeLogBit: UInt64 = 1 << 62

    /// Held from the validation of a serializable transaction until its commit.
    package static let serializableCommit = Self(bits: .max)

    init(predicate hash: UInt64) { self.init(bits: Self.predicateBit | hash >> 2) }

    /// Protects the indexes and constraints of a label or type.
    init(schemaOf name: String) { self.init(bits: Self.predicateBit | Self.wholeLogBit | name.stableHash >> 3) }

    var isPredicate: Bool { bits & Self.predicateBit != 0 }

    /// Whether the holder must see every transaction that was ordered before the grant.
    var needsWholeLog: Bool { isPredicate && bits & Self.wholeLogBit != 0 }

    package var description: String {
        if self == .serializableCommit { return "the serializable commit order" }
        return needsWholeLog ? "the schema" : isPredicate ? "a unique value or merged pattern" : "\(entity)"
    }
}

extension String {
    /// The same in every process.
    var stableHash: UInt64 {
        var text = self
        return text.withUTF8 { IndexKey.hash(UnsafeRawBufferPointer($0)) }
    }
}
