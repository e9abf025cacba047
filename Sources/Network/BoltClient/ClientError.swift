internal import GraphModel

/// Why a request or a command has failed.
package struct ClientError: Error, CustomStringConvertible {
    /// The server's code, if the server has refused.
    package var code: String?
    package let description: String

    package init(_ message: String, code: String? = nil) { (description, self.code) = (message, code) }

    package init(_ error: any Error) {
        self = error as? ClientError ?? ClientError((error as? GraphError)?.message ?? "\(error)")
    }
}
