"""What Martlet uses of swift-nio and 2.65 lacks."""

import re
from pathlib import Path

from .edits import Edit, add_file, apply_edits

EDITS: list[Edit] = [
    # ChannelOptions.bufferedWritableBytes
    Edit(
        "NIOPosix/PendingWritesManager.swift",
        "private var state = PendingStreamWritesState()",
        "private var state = PendingStreamWritesState()\nvar bufferedBytes: Int { Int(state.bytes) }",
    ),
    Edit(
        "NIOPosix/BaseStreamSocketChannel.swift",
        "return self.pendingWrites.waterMark as! Option.Value",
        """return self.pendingWrites.waterMark as! Option.Value
        case _ as ChannelOptions.Types.BufferedWritableBytesOption:
            return self.pendingWrites.bufferedBytes as! Option.Value""",
    ),
    # AcceptBackoffHandler(shouldForwardIOErrorCaught:)
    Edit(
        "NIOCore/ChannelHandlers.swift",
        "public func errorCaught(context: ChannelHandlerContext, error: Error) {\n        if let ioError",
        """var forwardsIOErrors = true

    public func errorCaught(context: ChannelHandlerContext, error: Error) {
        if let ioError""",
    ),
    Edit(
        "NIOCore/ChannelHandlers.swift",
        "context.fireErrorCaught(error)",
        "if forwardsIOErrors || !(error is IOError) { context.fireErrorCaught(error) }",
    ),
    # HTTPDecoder(leftOverBytesStrategy:limitConfiguration:)
    Edit(
        "NIOHTTP1/HTTPDecoder.swift",
        "private static let maximumHeaderFieldSize = 80 * 1024",
        "var headerSize = HeaderSize()",
    ),
    Edit(
        "NIOHTTP1/HTTPDecoder.swift",
        "if self.currentFieldByteLength > Self.maximumHeaderFieldSize {",
        """if self.decodingState != .url { self.headerSize.byteCount += newLength }
        if self.headerSize.isTooLarge(withPartOf: self.currentFieldByteLength) {""",
    ),
    Edit(
        "NIOHTTP1/HTTPDecoder.swift",
        "self.decodingState = newState",
        """self.decodingState = newState
        if newState == .headerName || newState == .trailerName { self.headerSize.fieldCount += 1 }""",
    ),
    Edit(
        "NIOHTTP1/HTTPDecoder.swift",
        "self.decodingState = .afterMessageBegin",
        "self.decodingState = .afterMessageBegin\nself.headerSize = HeaderSize(limits: self.headerSize.limits)",
    ),
    Edit(
        "NIOHTTP1/HTTPDecoder.swift",
        "private let parser: BetterHTTPParser",
        """private let parser: BetterHTTPParser
    func limit(to limits: NIOHTTPDecoderLimitConfiguration) { self.parser.headerSize.limits = limits }""",
    ),
]


def apply(package: Path) -> None:
    sources = package / "Sources"
    add_file(sources, "NIOCore")
    add_file(sources, "NIOHTTP1")
    apply_edits(sources, EDITS)
    _publish_isolated_views(sources / "NIOCore/EventLoopFuture+AssumeIsolated.swift")
    # Only Apple's platforms read these, and the package manager warns of them on others.
    for file in sources.glob("*/PrivacyInfo.xcprivacy"):
        file.unlink()


def _publish_isolated_views(file: Path) -> None:
    """`assumeIsolated()` and what it returns are there already, but internal."""
    text = re.sub(r"@usableFromInline\s+(struct|func) ", r"\1 ", file.read_text())
    file.write_text(re.sub(r"^( *)(struct|func) ", r"\1public \2 ", text, flags=re.M))
