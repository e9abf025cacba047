internal import FileSystem
internal import Glibc
internal import NIOCore
internal import NIOPosix

/// Why a socket could not connect, listen or go on, in words for a message.
package func describe(networkError error: any Error) -> String {
    switch error {
    case let error as NIOConnectionError:
        return error.connectionErrors.first.map { describe(networkError: $0.error) } ?? "the name cannot be resolved"
    case let error as IOError: return String(cString: strerror(error.errnoCode)).lowercased()
    case let error as FileError: return error.detail
    case ChannelError.connectTimeout(let time): return "no response within \(time.nanoseconds / 1_000_000) ms"
    case is SocketAddressError, is SocketAddressError.UnknownHost: return "the name cannot be resolved"
    default: return "\(error)"
    }
}
