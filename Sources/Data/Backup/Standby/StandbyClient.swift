internal import FileSystem
package import GraphModel
package import Transport

/// A standby's end of a link to the backup service of one member. For threads that may block.
package struct StandbyConnection: Sendable {
    /// The member speaks ten times a second, unless it reads a large entry from its disk.
    private static let timeouts: BackupConnection.Timeouts = BackupConnection.Timeouts(connect: 5000, silence: 20_000)

    private let connection: BackupConnection

    package init(to member: HostPort, security: TLSClient?) throws(GraphError) {
        connection = try BackupConnection.open(
            member, security: security, group: BackupClient.group, timeouts: Self.timeouts,
            advice:
                ". If the member runs, the standby may lack its secret (ha.standby_secret_file) or a certificate of its authority"
        )
        connection.send(BackupRequest(kind: .standby, clusterName: "", storeID: .none))
    }

    package func send(_ payload: [UInt8]) { connection.send(payload) }

    /// Throws what the member refuses the link with, and `.network`.
    package func nextPayload() throws(GraphError) -> [UInt8] {
        let frame = try connection.nextFrame()
        guard frame.first == BackupAnswer.Tag.refusal.rawValue,
            case .refusal(let error) = try BackupAnswer(decoding: frame)
        else {
            return frame
        }
        let isEarlierRelease = error.code == .invalidRequest
        throw GraphError(
            error.code, isEarlierRelease ? "its release serves no standby: upgrade it to 0.5.0" : error.message)
    }

    /// What has been sent before still goes out, as far as the socket takes it.
    package func close() { connection.cancel(GraphError(.network, "the standby has closed the connection")) }
}

/// A copy of one store for a standby. After a failure of the network its whole files stay, and the next one goes on with them.
package struct StandbyCopy: Sendable {
    private let member: HostPort
    private let directory: String
    private var options: BackupClient.Options = BackupClient.Options()
    private let cancellation: BackupClient.Cancellation = BackupClient.Cancellation()

    package init(of database: DatabaseID, from member: HostPort, into directory: String, security: TLSClient?) {
        self.member = member
        self.directory = directory
        options.database = database
        options.security = security
        options.resumes = true
        options.bringsChanges = true
    }

    /// Blocks. Returns the last transaction of the copy.
    package func run(progress: (_ byteCount: UInt64, _ totalByteCount: UInt64) -> Void) throws(GraphError)
        -> TransactionID
    {
        do throws(CopyFailure) {
            let copied = try BackupClient.copy(
                from: member, into: directory, options, POSIXFileSystem(), cancellation: cancellation,
                progress: progress)
            return copied.position.transactionID
        } catch {
            throw error.error
        }
    }

    package func cancel() { cancellation.cancel() }
}
