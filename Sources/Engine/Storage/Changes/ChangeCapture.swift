internal import FileSystem
package import GraphModel

/// How much the log says about each change, for clients that read changes.
package enum CaptureMode: UInt8, Sendable, CaseIterable {
    case off
    /// An update shows the labels and properties that differ.
    case diff
    /// An update shows the whole entity.
    case full

    /// As Neo4j's option `txLogEnrichment` writes it.
    package var name: String {
        switch self {
        case .off: "OFF"
        case .diff: "DIFF"
        case .full: "FULL"
        }
    }

    init(_ reader: inout ByteReader) throws(MalformedBytes) {
        let number: UInt8 = try reader.read()
        guard let mode = Self(rawValue: number) else {
            throw MalformedBytes(offset: reader.offset - 1, detail: "\(number) is no mode of change data capture")
        }
        self = mode
    }
}

/// Whether a database captures its changes. It is part of the schema, and so the same on every member.
struct ChangeCapture: Sendable, Equatable {
    var mode = CaptureMode.off
    /// The transaction that switched capturing on. All later ones are captured.
    var start = TransactionID.zero

    var isOn: Bool { mode != .off }
}

/// How much of the log a store keeps for readers of changes. A file goes when it exceeds either limit, unless
/// ``LogRetention`` keeps it.
package struct ChangeRetention: Sendable, Equatable {
    package var age: Milliseconds = 172_800_000
    /// Counts the files that recovery does not need.
    package var byteCount: UInt64 = 2 << 30

    package init() {}
}

extension Transaction {
    /// The mode of the snapshot.
    package var captureMode: CaptureMode { view.schema.schema.capture.mode }

    /// Sets the mode for all later transactions. Those that began before get a conflict.
    package func setCaptureMode(_ mode: CaptureMode) throws(GraphError) {
        try requireWritable()
        var schema = currentSchema
        guard schema.capture.mode != mode else { return }
        try schema.apply(.setCaptureMode(mode))
        try record(.setCaptureMode(mode))
        writes?.schema = schema
    }
}
