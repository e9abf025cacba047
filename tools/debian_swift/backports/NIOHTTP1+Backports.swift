// Becomes part of Debian's NIOHTTP1: see nio.py.

public struct NIOHTTPDecoderLimitConfiguration: Sendable {
    public var maxHeaderFieldSize = 80 << 10
    public var maxHeaderListSize = 2 << 20
    public var maxHeaderFieldCount = Int(UInt16.max)

    public init() {}
}

/// How much of the header and the trailer of one message has been read.
struct HeaderSize {
    var limits = NIOHTTPDecoderLimitConfiguration()
    var byteCount = 0
    var fieldCount = 0

    /// - Parameter partByteCount: of the name, value or target that is being read.
    func isTooLarge(withPartOf partByteCount: Int) -> Bool {
        partByteCount > limits.maxHeaderFieldSize || byteCount > limits.maxHeaderListSize
            || fieldCount > limits.maxHeaderFieldCount
    }
}

extension HTTPDecoder {
    public convenience init(
        leftOverBytesStrategy: RemoveAfterUpgradeStrategy, limitConfiguration: NIOHTTPDecoderLimitConfiguration
    ) {
        self.init(leftOverBytesStrategy: leftOverBytesStrategy)
        limit(to: limitConfiguration)
    }
}
