// Becomes part of Debian's NIOCore: see nio.py.

extension ChannelOption where Self == ChannelOptions.Types.AllowRemoteHalfClosureOption {
    public static var allowRemoteHalfClosure: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.AutoReadOption {
    public static var autoRead: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.BacklogOption {
    public static var backlog: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.BufferedWritableBytesOption {
    public static var bufferedWritableBytes: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.MaxMessagesPerReadOption {
    public static var maxMessagesPerRead: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.RecvAllocatorOption {
    public static var recvAllocator: Self { Self() }
}

extension ChannelOption where Self == ChannelOptions.Types.SocketOption {
    public static func socketOption(_ name: NIOBSDSocket.Option) -> Self { Self(level: .socket, name: name) }
    public static func tcpOption(_ name: NIOBSDSocket.Option) -> Self { Self(level: .tcp, name: name) }
}

extension ChannelOptions {
    public static let bufferedWritableBytes = Types.BufferedWritableBytesOption()
}

extension ChannelOptions.Types {
    public struct BufferedWritableBytesOption: ChannelOption, Sendable {
        public typealias Value = Int
        public init() {}
    }
}

extension SocketAddressError {
    /// Never thrown: this version says `SocketAddressError.unknown`.
    public struct UnknownHost: Error {}
}

extension ChannelPipeline.SynchronousOperations {
    public func removeHandler(_ handler: any RemovableChannelHandler, promise: EventLoopPromise<Void>?) {
        removeHandler(handler).cascade(to: promise)
    }
}

extension AcceptBackoffHandler {
    public convenience init(shouldForwardIOErrorCaught: Bool) {
        self.init()
        forwardsIOErrors = shouldForwardIOErrorCaught
    }
}
