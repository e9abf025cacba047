internal import FileSystem
internal import GraphModel
internal import Synchronization
internal import TLS

/// The TLS settings that are made from files with a certificate, a key and authorities, or with a secret. When the files change, they are
/// read again. New connections then use the new settings, and existing ones keep theirs.
final class RenewedContext: Sendable {
    struct Source: Sendable {
        /// When it is nil, clients accept the servers that the system trusts, and servers ask for no certificate.
        var authorityPath: String?
        var identity: TLSIdentity?
        var isServer = false
        var acceptsAnyServer = false
        var protocols: [String] = []
        /// A file with a secret that both sides know. Then nothing of the above counts.
        var secretPath: String?
    }

    private struct State {
        var context: TLSContext
        var stamps: [RenewableFile.Stamp?]
        var lookedAt: UInt64
    }

    private let source: Source
    private let lookIntervalNanoseconds: UInt64
    private let onRenewal: TLSRenewalHandler
    private let state: Mutex<State>

    /// - Parameter lookInterval: the shortest time between two checks whether the files have changed.
    init(_ source: Source, lookInterval: Milliseconds, onRenewal: @escaping TLSRenewalHandler) throws(GraphError) {
        self.source = source
        self.onRenewal = onRenewal
        lookIntervalNanoseconds = lookInterval.rawValue * 1_000_000
        // The stamps are taken first. So a file that changes while it is read will be read again.
        let stamps = source.stamps
        state = Mutex(State(context: try source.load(), stamps: stamps, lookedAt: monotonicNanoseconds()))
    }

    /// The settings for a new connection.
    var current: TLSContext {
        let (context, outcome) = state.withLock { state -> (TLSContext, Result<Void, GraphError>?) in
            let now = monotonicNanoseconds()
            guard now >= state.lookedAt + lookIntervalNanoseconds else { return (state.context, nil) }
            state.lookedAt = now
            let stamps = source.stamps
            guard stamps != state.stamps else { return (state.context, nil) }
            // This also happens for files that cannot be used. So the error is reported only once, until they change
            // again.
            state.stamps = stamps
            do throws(GraphError) {
                state.context = try source.load()
                return (state.context, .success(()))
            } catch { return (state.context, .failure(error)) }
        }
        switch outcome {
        case nil: break
        case .success: onRenewal(nil)
        case .failure(let error): onRenewal(error)
        }
        return context
    }
}

extension RenewedContext.Source {
    private static let fileByteCountMaximum = 16 << 20

    fileprivate var stamps: [RenewableFile.Stamp?] {
        let paths = [authorityPath, identity?.certificatePath, identity?.keyPath, secretPath]
        return paths.map { $0.flatMap(RenewableFile.Stamp.init) }
    }

    fileprivate func load() throws(GraphError) -> TLSContext {
        if let secretPath { return try Self.context(ofSecret: secretPath) }
        let trust: TLSContext.Trust
        if let authorityPath {
            trust = .authorities(try Self.certificates(authorityPath))
        } else {
            trust = isServer ? .nobody : acceptsAnyServer ? .anybody : .system
        }
        let shown: TLSContext.Identity?
        if let identity {
            shown = .init(
                certificates: try Self.certificates(identity.certificatePath), key: try Self.key(identity.keyPath))
        } else {
            shown = nil
        }
        do throws(TLSError) {
            // Members of a cluster connect rarely, and never with a ticket.
            return try TLSContext(
                identity: shown, trust: trust, protocols: protocols, allowsResumption: isServer && authorityPath == nil)
        } catch {
            let files = identity.map { "\($0.certificatePath) and \($0.keyPath): " } ?? ""
            throw GraphError(.configuration, "\(files)certificate and key cannot be used together (\(error))")
        }
    }

    private static let secretByteCountMinimum = 32

    private static func context(ofSecret path: String) throws(GraphError) -> TLSContext {
        var secret = try read(path, "a secret")
        // Editors end the last line.
        while let last = secret.last, last == 0x0A || last == 0x0D || last == 0x20 { secret.removeLast() }
        guard secret.count >= secretByteCountMinimum else {
            throw GraphError(
                .configuration,
                "\(path): a secret has \(secretByteCountMinimum) characters or more; openssl rand -base64 32 makes one")
        }
        do throws(TLSError) { return try TLSContext(secret: secret) } catch {
            throw GraphError(.configuration, "\(path): TLS 1.3 cannot be used (\(error))")
        }
    }

    private static func certificates(_ path: String) throws(GraphError) -> Certificates {
        let bytes = try read(path, "certificates in PEM")
        do throws(TLSError) { return try Certificates(pem: bytes) } catch {
            throw GraphError(.configuration, "\(path): expected certificates in PEM (\(error))")
        }
    }

    private static func key(_ path: String) throws(GraphError) -> PrivateKey {
        let bytes = try read(path, "a private key in PEM")
        do throws(TLSError) { return try PrivateKey(pem: bytes) } catch {
            throw GraphError(.configuration, "\(path): expected a private key in PEM without a passphrase (\(error))")
        }
    }

    private static func read(_ path: String, _ expectation: String) throws(GraphError) -> [UInt8] {
        do throws(FileError) { return try RenewableFile.read(path, byteCountMaximum: fileByteCountMaximum) } catch {
            throw GraphError(.configuration, "\(path): expected \(expectation) (\(error.operation): \(error.detail))")
        }
    }
}
