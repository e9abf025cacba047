internal import FileSystem
internal import Glibc
internal import GraphModel
internal import HTTPClient
internal import JSON
internal import MartletText
internal import Transport

/// Fetches credentials that expire. Each source gives nil unless it is configured, and throws when it fails:
/// `.unavailable` where another try may help, else `.configuration`.
struct TemporaryCredentials {
    typealias Credentials = AWSProfile.Credentials

    let environment: [String: String]
    let settings: [String: String]
    let region: String
    let authorityPath: String?

    /// STS's AssumeRoleWithWebIdentity, as on EKS.
    func ofWebIdentity() throws(GraphError) -> Credentials? {
        guard let path = environment["AWS_WEB_IDENTITY_TOKEN_FILE"] ?? settings["web_identity_token_file"] else {
            return nil
        }
        guard let role = environment["AWS_ROLE_ARN"] ?? settings["role_arn"] else {
            throw Self.failure(path, "a web identity needs AWS_ROLE_ARN, or role_arn in the profile")
        }
        let form = form("AssumeRoleWithWebIdentity", role, ["WebIdentityToken": try token(path)])
        return try askSTS(form, [("Content-Type", Self.formType)])
    }

    /// STS's AssumeRole, for a profile with `role_arn`.
    func assuming(_ role: String, as source: Credentials) throws(GraphError) -> Credentials {
        let more = ["ExternalId": settings["external_id"], "DurationSeconds": settings["duration_seconds"]]
        let form = form("AssumeRole", role, more.compactMapValues(\.self))
        let address = try WebAddress(stsURL)
        let request = S3Request(
            method: "POST", key: "", headers: ["content-type": Self.formType], body: Array(form.utf8))
        let headers = request.signedHeaders(
            host: address.authority, path: address.path, region: region, service: "sts", source,
            at: wallClockMilliseconds())
        return try askSTS(form, headers)
    }

    private static let formType = "application/x-www-form-urlencoded"

    private var stsURL: String {
        environment["AWS_ENDPOINT_URL_STS"] ?? environment["AWS_ENDPOINT_URL"]
            ?? AWSProfile.defaultEndpoint("sts", region)
    }

    private func form(_ action: String, _ role: String, _ more: [String: String]) -> String {
        let session = environment["AWS_ROLE_SESSION_NAME"] ?? settings["role_session_name"] ?? "martlet-backup"
        let fields = ["Action": action, "Version": "2011-06-15", "RoleArn": role, "RoleSessionName": session]
        return fields.merging(more) { $1 }.sorted(by: <).map { "\($0)=\(percentEncoded($1))" }.joined(separator: "&")
    }

    private func askSTS(_ form: String, _ headers: [(String, String)]) throws(GraphError) -> Credentials {
        let response = try fetch("POST", stsURL, headers, body: form)
        let document = try? XMLTree(utf8: response)
        return try credentials(from: stsURL) { document?[$0] }
    }

    /// The profile's `credential_process`.
    func ofProcess() throws(GraphError) -> Credentials? {
        guard let command = settings["credential_process"] else { return nil }
        guard let pipe = popen(command, "r") else { throw Self.failure("credential_process", "it cannot be started") }
        var output: [UInt8] = []
        while output.count < 1 << 20, let byte = UInt8(exactly: fgetc(pipe)) { output.append(byte) }
        guard pclose(pipe) == 0 else { throw Self.failure("credential_process", "it has failed") }
        return try credentials(json: output, from: "credential_process")
    }

    /// The role of an ECS task, or an EKS pod identity.
    func ofContainer() throws(GraphError) -> Credentials? {
        guard
            let url = environment["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"].map({ "http://169.254.170.2" + $0 })
                ?? environment["AWS_CONTAINER_CREDENTIALS_FULL_URI"]
        else { return nil }
        let address = try WebAddress(url)
        guard
            address.isSecure
                || ["localhost", "127.0.0.1", "::1", "169.254.170.2", "169.254.170.23", "fd00:ec2::23"].contains(
                    address.server.host)
        else {
            throw Self.failure(url, "only the container's agent and loopback may be asked without HTTPS")
        }
        var authorization = environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"]
        if let path = environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] { authorization = try token(path) }
        return try credentials(json: fetch("GET", url, authorization.map { [("Authorization", $0)] } ?? []), from: url)
    }

    /// The role of an EC2 instance, by IMDSv2. Also nil when no metadata service responds.
    func ofInstance() throws(GraphError) -> Credentials? {
        guard environment["AWS_EC2_METADATA_DISABLED"]?.lowercased() != "true" else { return nil }
        let endpoint =
            environment["AWS_EC2_METADATA_SERVICE_ENDPOINT"] ?? settings["ec2_metadata_service_endpoint"]
            ?? "http://169.254.169.254"
        let base = endpoint + (endpoint.hasSuffix("/") ? "latest/" : "/latest/")
        let tokenURL = base + "api/token"
        let lifetime = ("X-aws-ec2-metadata-token-ttl-seconds", "60")
        guard let response = try? send("PUT", tokenURL, [lifetime], body: "", timeout: 2000),
            response.status == 200 || Self.isTransient(response)
        else { return nil }
        let session = try body(of: response, from: tokenURL)
        let (headers, roles) = (
            [("X-aws-ec2-metadata-token", Self.firstLine(session))], base + "meta-data/iam/security-credentials/"
        )
        return try credentials(
            json: fetch("GET", roles + Self.firstLine(fetch("GET", roles, headers)), headers), from: endpoint)
    }

    private static func firstLine(_ bytes: [UInt8]) -> String {
        String(decoding: bytes.prefix { $0 >= 0x20 }, as: UTF8.self)
    }

    private static func failure(_ source: String, _ reason: String, mayPass: Bool = false) -> GraphError {
        GraphError(mayPass ? .unavailable : .configuration, "no credentials for S3 from \(source): \(reason)")
    }

    private func token(_ path: String) throws(GraphError) -> String {
        do throws(FileError) { return Self.firstLine(try readStream(path)) } catch {
            throw Self.failure(path, error.detail)
        }
    }

    private func fetch(
        _ method: String, _ url: String, _ headers: [(String, String)], body: String? = nil
    ) throws(GraphError) -> [UInt8] {
        try self.body(of: try send(method, url, headers, body: body, timeout: 30_000), from: url)
    }

    private func send(
        _ method: String, _ url: String, _ headers: [(String, String)], body: String?, timeout: Milliseconds
    ) throws(GraphError) -> ClientResponse {
        do throws(GraphError) {
            let address = try WebAddress(url)
            // A proxy must not see credentials in plain text.
            let client =
                address.isSecure
                ? try WebClient(
                    address, tls: TLSClient(authorityPath: authorityPath, identity: nil), proxy: Proxy(for: address))
                : try WebClient(address, proxy: nil)
            return try client.sendBlocking(
                ClientRequest(
                    method, address.path, headers: headers + [("Connection", "close")],
                    body: body.map { Array($0.utf8) }, timeout: .total(timeout)), limit: 1 << 20)
        } catch { throw Self.failure(url, error.message, mayPass: error.code != .configuration) }
    }

    private func body(of response: ClientResponse, from url: String) throws(GraphError) -> [UInt8] {
        guard response.status == 200 else {
            let reason = "status \(response.status) \(Self.errorCode(of: response))"
            throw Self.failure(url, reason, mayPass: Self.isTransient(response))
        }
        return response.body
    }

    private static func errorCode(of response: ClientResponse) -> String {
        (try? XMLTree(utf8: response.body))?["Code"] ?? ""
    }

    private static func isTransient(_ response: ClientResponse) -> Bool {
        let code = errorCode(of: response)
        return response.status >= 500 || [408, 429].contains(response.status) || code.contains("Throttl")
            || code == "IDPCommunicationError"
    }

    private func credentials(json: [UInt8], from source: String) throws(GraphError) -> Credentials {
        guard case .map(let fields)? = try? JSONParser.parse(json) else {
            throw Self.failure(source, "expected a JSON object")
        }
        return try credentials(from: source) { fields[$0]?.scalarText }
    }

    private func credentials(from source: String, field: (String) -> String?) throws(GraphError) -> Credentials {
        guard let id = field("AccessKeyId"), let secret = field("SecretAccessKey") else {
            throw Self.failure(source, "AccessKeyId or SecretAccessKey is missing")
        }
        var credentials = Credentials(id: id, secret: secret, sessionToken: field("SessionToken") ?? field("Token"))
        if case .dateTime(let seconds, _, _, _)? = field("Expiration").flatMap({ Temporal($0, .dateTime) }),
            0..<1 << 40 ~= seconds
        {
            credentials.expiresAt = seconds * 1000
        }
        return credentials
    }
}
