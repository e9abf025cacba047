internal import FileSystem
internal import HTTPServer
internal import NIOCore
internal import QueryEngine

extension ListedConnection {
    private static let scalarCountMaximum = 1000

    /// For a channel that has just been accepted.
    init(_ channel: any Channel, name: String) {
        self.init(
            name: name, start: wallClockMilliseconds(), serverAddress: channel.localAddress?.hostAndPort ?? "",
            clientAddress: channel.remoteAddress?.hostAndPort ?? "", close: { channel.close(promise: nil) })
    }

    /// What a client says of itself is kept as long as it is connected, outside the memory budget.
    static func shortened(_ text: String) -> String { String(text.unicodeScalars.prefix(scalarCountMaximum)) }
}
