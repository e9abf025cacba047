internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import Transport

/// `martlet server health`: asks the server of a configuration whether it is well, for supervisors and containers.
package enum HealthTool {
    /// Returns the server's own word (`up`, `degraded`, `unavailable`). Throws `.unavailable` when the server says that it
    /// is not well, `.network` when it does not answer, `.configuration` when its port is not known.
    package static func ask(_ configuration: Configuration) async throws(GraphError) -> String {
        let port = configuration.value(Settings.webPort)
        guard port != 0 else {
            throw GraphError(.configuration, "\(Settings.webPort.name)=0: only the server knows its port; name one")
        }
        return try await ask(at: localAddress(host: configuration.value(Settings.webAddress), port: port))
    }

    /// The same at the address that the server has left in its container; nil if there is none.
    package static func askServerOfContainer(_ environment: [String: String]) async throws(GraphError) -> String? {
        guard let path = ContainerImage(environment)?.addressFile, let bytes = try? readStream(path) else { return nil }
        return try await ask(at: String(decoding: bytes, as: UTF8.self))
    }

    /// Without that file the check goes by the settings that it can see.
    static func leaveAddress(host: String, port: Int, in image: ContainerImage?) {
        guard let path = image?.addressFile else { return }
        try? POSIXFileSystem().replace(path, with: Array(localAddress(host: host, port: port).utf8))
    }

    /// Who listens everywhere listens here, too.
    private static func localAddress(host: String, port: Int) -> String {
        HostPort(host: ["0.0.0.0": "127.0.0.1", "::": "::1"][host] ?? host, port: port).description
    }

    private static func ask(at address: String) async throws(GraphError) -> String {
        let request = ClientRequest("GET", "/health", headers: [("Accept", "application/json")], timeout: .total(2000))
        let answer = try await WebClient(WebAddress("http://" + address), proxy: nil).send(request)
        var word = "HTTP status \(answer.status)"
        if case .map(let map)? = answer.json, case .string(let text)? = map["status"] { word = text.text }
        guard answer.status == 200 else { throw GraphError(.unavailable, "\(address) is not well: \(word)") }
        return word
    }
}
