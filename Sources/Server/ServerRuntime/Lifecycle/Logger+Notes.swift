internal import FileSystem
internal import GraphModel
internal import Transport

extension Logger {
    /// Takes a line from below, where there is no logger.
    func note(_ level: NoteLevel, _ line: String) {
        switch level {
        case .info: info("\(line)")
        case .warning: warning("\(line)")
        case .error: error("\(line)")
        }
    }

    /// Tells what became of files of TLS that changed.
    /// - Parameter subject: with whom connections have them.
    func renewals(_ subject: String) -> TLSRenewalHandler {
        { error in
            if let error {
                warning("TLS with \(subject) goes on with the earlier files: \(error.message)")
            } else {
                info("TLS with \(subject): new connections have the certificates and keys that changed")
            }
        }
    }
}
