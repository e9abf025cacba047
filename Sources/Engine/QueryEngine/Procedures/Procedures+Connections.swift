internal import GraphModel
internal import ProcedureAPI
internal import Security

/// A client's connection, as others may see it.
package struct ListedConnection: Sendable {
    /// Such as `bolt-12`.
    package let name: String
    /// When it was accepted, in milliseconds since 1970.
    package let start: Int64
    package let serverAddress: String
    package let clientAddress: String
    /// nil until the client has logged on.
    package var user: String?
    /// nil until the client has greeted.
    package var userAgent: String?
    /// Closes it, which rolls back what the client has open.
    package let close: @Sendable () -> Void

    package init(
        name: String, start: Int64, serverAddress: String, clientAddress: String, close: @escaping @Sendable () -> Void
    ) {
        self.name = name
        self.start = start
        self.serverAddress = serverAddress
        self.clientAddress = clientAddress
        self.close = close
    }
}

// Listing and closing the connections of a server.
extension Procedure {
    static let connectionProcedures: [Procedure] = [
        Procedure(
            "dbms.listConnections",
            gives: [
                "connectionId": .string, "connectTime": .string, "connector": .string, "username": .string,
                "userAgent": .string, "serverAddress": .string, "clientAddress": .string,
            ], mode: .dbms, "The Bolt connections of this member: your own, or all for an admin. Not those of HTTP."
        ) { frame, _ in
            visibleConnections(frame).sorted { ($0.start, $0.name) < ($1.start, $1.name) }.map { connection in
                [
                    .string(connection.name), .instantText(milliseconds: connection.start), .string("bolt"),
                    connection.user.map { .string($0) } ?? .null, connection.userAgent.map { .string($0) } ?? .null,
                    .string(connection.serverAddress), .string(connection.clientAddress),
                ]
            }
        },
        Procedure(
            "dbms.killConnection", [.string("id")],
            gives: ["connectionId": .string, "username": .string, "message": .string], mode: .dbms,
            "Closes a connection that dbms.listConnections shows, and rolls back what it has open."
        ) { frame, arguments throws(GraphError) in close([try arguments.string(0)], frame) },
        Procedure(
            "dbms.killConnections", [.strings("ids")],
            gives: ["connectionId": .string, "username": .string, "message": .string], mode: .dbms,
            "Closes connections that dbms.listConnections shows, and rolls back what they have open."
        ) { frame, arguments throws(GraphError) in close(try arguments.strings(0), frame) },
    ]

    private static func visibleConnections(_ frame: Frame) -> [ListedConnection] {
        let access = frame.control.access
        let all = frame.operations?.connections?() ?? []
        return access.allows(.operate, at: .otherQueries) ? all : all.filter { $0.user == access.user }
    }

    private static func close(_ names: [String], _ frame: Frame) -> [[Value]] {
        let visible = Dictionary(visibleConnections(frame).map { ($0.name, $0) }) { first, _ in first }
        return names.map { name in
            guard let connection = visible[name] else {
                return [.string(name), .string("n/a"), .string("No connection found with this id")]
            }
            connection.close()
            return [.string(name), connection.user.map { .string($0) } ?? .null, .string("Connection found")]
        }
    }
}
