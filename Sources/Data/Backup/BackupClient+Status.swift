internal import GraphModel
internal import Transport

extension BackupClient {
    /// Asks a member how far it is with the database of the options. One without a copy passes the question on, as it would
    /// a request for a copy. Blocks.
    static func status(of member: HostPort, _ options: Options) throws(GraphError) -> BackupStatus {
        // Members of every release understand this request.
        if options.database == .default {
            return try statusBlocking(
                of: member, clusterName: options.clusterName, security: options.security,
                timeout: options.silenceTimeout)
        }
        do throws(CopyFailure) {

            do throws(CopyFailure) {
                return try databaseStatus(of: member, options)
            } catch  where error.error.code == .invalidRequest {
                return try statusFromHeader(of: member, options)
            }
        } catch {
            throw error.error
        }
    }

    private static func databaseStatus(of member: HostPort, _ options: Options) throws(CopyFailure)
        -> BackupStatus
    {
        let request = BackupRequest(kind: .databaseStatus, clusterName: options.clusterName ?? "", storeID: .none)
        return try exchange(request, with: member, options) { answer, _ throws(CopyFailure) in
            guard case .status(let status) = answer else { throw .unexpected("no status") }
            return status
        }
    }

    /// A member of 0.4.0 tells the position in another database than the default one only in the header of a copy. It sends
    /// no file of a resumed copy before the client has selected some, so this one costs little. The role is still that of
    /// its default database, and only orders the members.
    private static func statusFromHeader(of member: HostPort, _ options: Options) throws(CopyFailure) -> BackupStatus {
        let request = BackupRequest(kind: .resumed, clusterName: options.clusterName ?? "", storeID: .none)
        return try exchange(request, with: member, options) { answer, _ throws(CopyFailure) in
            guard case .header(let header) = answer else { throw .unexpected("no header") }
            return BackupStatus(storeID: header.storeID, role: header.role, isAvailable: true, applied: header.target)
        }
    }
}
