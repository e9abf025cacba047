/// The name that a client gives to one of its requests. When the client sends the request again under the same name,
/// the database does not carry it out a second time.
///
/// A name has 1 to 128 visible ASCII characters. Gateways sometimes give the same name to several requests that belong
/// together. To tell these apart a ``RequestID`` can also hold a fingerprint of the request.
public struct RequestID: Hashable, Sendable, CustomStringConvertible {
    /// The longest name that a client may give, in characters.
    public static let characterCountMaximum = 128
    /// The longest text with a fingerprint behind the name, in characters.
    package static let storedCountMaximum = characterCountMaximum + 17
    public let text: String

    /// nil when the text is empty, is too long, or contains anything but visible ASCII characters.
    public init?(_ text: String) {
        guard text.utf8.count <= Self.characterCountMaximum else { return nil }
        self.init(stored: text)
    }

    /// A name together with a fingerprint of the request, for names that several requests may share.
    ///
    /// - Parameter fingerprint: equal whenever the client sends the same request again, and different for other
    ///   requests.
    public init?(_ text: String, fingerprint: UInt64) {
        guard let name = RequestID(text) else { return nil }
        let digits = String(fingerprint, radix: 16)
        self.text = name.text + "#" + String(repeating: "0", count: 16 - digits.count) + digits
    }

    /// Reads the text of an id, with or without a fingerprint, as log entries and manifests store it.
    package init?(stored text: String) {
        let bytes = text.utf8
        guard 1...Self.storedCountMaximum ~= bytes.count, bytes.allSatisfy({ 0x21...0x7E ~= $0 }) else { return nil }
        self.text = text
    }

    /// A name under which only one request may ever be committed, whatever its content.
    ///
    /// - Parameters:
    ///   - nameDigest: of the name and its owner, up to 32 bytes.
    ///   - content: a digest of the request, up to 32 bytes.
    package init(nameDigest: some Sequence<UInt8>, content: some Sequence<UInt8>) {
        func hex(_ bytes: some Sequence<UInt8>) -> String {
            bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        }
        text = Self.exclusivePrefix + hex(nameDigest) + "=" + hex(content)
    }

    private static let exclusivePrefix: String = "~once~"

    /// Whether it was made by ``init(nameDigest:content:)``.
    package var isExclusive: Bool { text.utf8.starts(with: Self.exclusivePrefix.utf8) }

    /// Of all requests with the same key only one is committed.
    package var key: RequestID {
        guard isExclusive else { return self }
        return RequestID(stored: String(text.prefix { $0 != "=" })) ?? self
    }

    public var description: String { text }
}

extension GraphError {
    /// The error for a request whose id is already in the log, under `transaction`.
    public static func committedBefore(_ id: RequestID, in transaction: TransactionID) -> GraphError {
        GraphError(
            .requestCommitted,
            "the request \(id) was committed before, in transaction \(transaction.rawValue); its response is not kept",
            conflictingTransaction: transaction)
    }

    /// The transaction that carried out the request, when this error says that the request is a repetition.
    public var committedTransaction: TransactionID? { code == .requestCommitted ? conflictingTransaction : nil }
}
