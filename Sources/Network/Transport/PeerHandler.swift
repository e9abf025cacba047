internal import NIOCore
internal import NIOTLS

/// One connection of a ``TCPNetwork``.
final class PeerHandler: ChannelInboundHandler {
    typealias InboundIn = [UInt8]
    private let network: TCPNetwork
    private let dialledPeer: String?
    private let dialsSecurely: Bool
    private var hasReceived = false
    private var peer: String?
    /// The sender of a greeting, until the frame behind it has shown whom it wants.
    private var greeter: String?
    private var isRefused = false
    /// Whether the TLS handshake is complete.
    private var isSecured = false
    private var timer: Scheduled<Void>?

    init(_ network: TCPNetwork, dialledPeer: String?, dialsSecurely: Bool) {
        self.dialsSecurely = dialsSecurely
        self.network = network
        self.dialledPeer = dialledPeer
        peer = dialledPeer
    }

    func channelActive(context: ChannelHandlerContext) {
        if peer == nil {
            close(context.channel, in: TCPNetwork.greetingTimeout)
        } else if dialsSecurely {
            close(context.channel, in: TCPNetwork.handshakeTimeout)
        }
        context.fireChannelActive()
    }

    private func close(_ channel: any Channel, in time: TimeAmount) {
        timer = channel.eventLoop.scheduleTask(in: time) { channel.close(promise: nil) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case TLSUserEvent.handshakeCompleted? = event as? TLSUserEvent {
            isSecured = true
            if let dialledPeer {
                timer?.cancel()
                network.greet(dialledPeer, context.channel)
            }
        }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        if isRefused { return }
        hasReceived = true
        guard let sender = peer ?? greeter else {
            timer?.cancel()
            greeter = try? Greeting(decoding: frame).address
            if greeter == nil { hangUp(context) }
            return
        }
        guard let dialled = Addressee.decode(frame) else {
            establish(context)
            return network.deliver(frame, sender)
        }
        if network.accepts(dialled: dialled) { return establish(context) }
        network.refused(sender, "it has dialled \(dialled) and reached \(network.ownAddress): that name is out of date")
        hangUp(context)
    }

    /// Earlier releases send no addressee. Later ones send it in one write with the greeting.
    func channelReadComplete(context: ChannelHandlerContext) {
        establish(context)
        context.fireChannelReadComplete()
    }

    private func establish(_ context: ChannelHandlerContext) {
        guard let address = greeter.take() else { return }
        peer = address
        network.established(address, context.channel, isDialled: false)
    }

    private func hangUp(_ context: ChannelHandlerContext) {
        (greeter, isRefused) = (nil, true)
        context.close(promise: nil)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if let peer, context.channel.isWritable { network.flush(peer, context.channel) }
        context.fireChannelWritabilityChanged()
    }

    func channelInactive(context: ChannelHandlerContext) {
        timer?.cancel()
        if let dialledPeer, !isSecured, !hasReceived { network.wasTurnedAway(by: dialledPeer) }
        if let dialledPeer, dialsSecurely, !isSecured { network.dialFailed(dialledPeer) }
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let reason = refusalByTLS(error) {
            let remote = context.remoteAddress.map { "a connection from \($0.ipAddress ?? "\($0)")" }
            network.refused(dialledPeer ?? remote ?? "a connection", "TLS: \(reason)")
        }
        context.close(promise: nil)
    }
}
