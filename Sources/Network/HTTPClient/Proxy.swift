internal import FileSystem
internal import GraphModel
internal import NIOCore
package import Transport

/// An HTTP proxy.
package struct Proxy: Sendable {
    package let server: HostPort
    /// The value of `Proxy-Authorization`.
    package let authorization: String?

    /// The proxy that `http_proxy` or `https_proxy` names, in lower or upper case. nil for loopback addresses, for those
    /// in `no_proxy`, and for a proxy of another scheme than `http://`.
    package init?(for address: WebAddress, environment: [String: String] = processEnvironment()) {
        func variable(_ name: String) -> String { environment[name] ?? environment[name.uppercased()] ?? "" }
        let exclusions = ("localhost,127.0.0.0/8,::1," + variable("no_proxy").lowercased()).split { ", ".contains($0) }
        let url = variable(address.isSecure ? "https_proxy" : "http_proxy").trimmingPrefix("http://")
        guard !url.contains("://"), !exclusions.contains(where: { Self.matches(address.server, $0) }) else {
            return nil
        }
        let at = url.lastIndex(of: "@")
        let authority = at.map { url[$0...].dropFirst() } ?? url
        guard let proxy = try? WebAddress("http://" + authority) else { return nil }
        server = proxy.server
        authorization = at.map { at in
            let parts = url[..<at].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
                .map { (try? percentDecoded($0)) ?? String($0) }
            return basicAuthorization(user: parts[0], password: parts.dropFirst().joined())
        }
    }

    /// - Parameter pattern: `*`, a domain with its subdomains, `host:port`, an address, or an IPv4 network as in CIDR.
    private static func matches(_ server: HostPort, _ pattern: Substring) -> Bool {
        let host = server.host.lowercased()
        let parts = pattern.split(separator: "/")
        if parts.count == 2, let network = ipv4(parts[0]), let length = UInt8(parts[1]), length <= 32 {
            return ipv4(host[...]).map { ($0 ^ network) >> (32 - length) == 0 } ?? false
        }
        if pattern == "*" || pattern == host { return true }
        let wanted = HostPort(String(pattern)) ?? HostPort(host: String(pattern), port: server.port)
        let domain = wanted.host.trimmingPrefix("*").trimmingPrefix(".")
        return wanted.port == server.port && (host == domain || host.hasSuffix("." + domain))
    }

    private static func ipv4(_ string: Substring) -> UInt32? {
        guard case .v4(let socket)? = try? SocketAddress(ipAddress: String(string), port: 0) else { return nil }
        return UInt32(bigEndian: socket.address.sin_addr.s_addr)
    }
}
