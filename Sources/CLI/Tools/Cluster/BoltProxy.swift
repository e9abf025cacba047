internal import FileSystem

/// The part of a local cluster's HAProxy that gives drivers and the shell one address, which outlives any member.
///
/// A driver asks there for its routing table, and then talks to the members at their own ports.
struct BoltProxy: Sendable {
    static let usualPort = 7687

    /// Where clients connect.
    let port: Int
    /// In the order of the members.
    let memberPorts: [Int]

    /// Chooses the ports, and keeps them in the cluster's directory. nil without HAProxy, and where the user's own
    /// settings say where Bolt listens.
    ///
    /// - Parameter taken: the cluster's other ports.
    init?(for cluster: LocalCluster, besides taken: [Int]) throws(FileError) {
        let options = cluster.options
        let isLeftAlone = options.settings.contains {
            ["server.bolt.enabled", "server.bolt.listen_address"].contains($0.key)
        }
        guard options.usesProxy, findProgram("haproxy") != nil, !isLeftAlone else { return nil }
        let fileSystem = POSIXFileSystem()
        let path = options.directory + "/bolt-ports"
        let count = options.memberCount + 1
        var ports: [Int] = []
        if cluster.hasUsualPorts {
            // Member 1 makes way for the proxy; the others have the ports that they have without one.
            ports = [Self.usualPort, Self.usualPort - 1] + (1..<options.memberCount).map { Self.usualPort + $0 }
        } else if fileSystem.exists(path) {
            let text = String(decoding: try fileSystem.readAll(path), as: UTF8.self)
            ports = text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
        }
        if ports.count != count {
            ports = Array(try freePorts(count + taken.count).filter { !taken.contains($0) }.prefix(count))
            try fileSystem.replace(path, with: Array(ports.map(String.init).joined(separator: " ").utf8))
        }
        port = ports[0]
        memberPorts = Array(ports.dropFirst())
    }

    /// Connections go to the master, so that a client without bookmarks reads what the one before it has written. While
    /// there is none they go to any member.
    func configuration(_ members: [LocalCluster.Member]) -> String {
        let servers = zip(members, memberPorts).map { member, port in
            "    server member\(member.id) 127.0.0.1:\(port) check port \(member.httpPort) inter 200ms fall 2 fastinter 100ms rise 1"
        }.joined(separator: "\n")
        return """
            defaults
                mode tcp
                timeout connect 250ms
                # Drivers keep a connection for up to an hour.
                timeout client 65m
                timeout server 65m
                timeout check 500ms
                retries 2
                option redispatch 1
            frontend bolt
                bind 127.0.0.1:\(port)
                use_backend bolt_master if { nbsrv(bolt_master) ge 1 }
                default_backend bolt_members
            backend bolt_master
                option httpchk GET /hastatus/master
            \(servers)
            backend bolt_members
                balance roundrobin
                option httpchk GET /hastatus/read
            \(servers)

            """
    }
}
