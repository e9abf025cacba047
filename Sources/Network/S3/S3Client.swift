internal import MartletText
internal import Cryptography
package import FileSystem
package import GraphModel
internal import HTTPClient
internal import Transport

/// The objects below one path of a bucket, at Amazon S3 or a store with its API. Keys are relative to that path.
///
/// All calls block, and any thread may make them. They try again after failures that may pass, and then throw a
/// ``FileError`` with what the store has said.
package final class S3Client: Sendable {
    /// What is nil here comes from the environment and the files of AWS's tools.
    package struct Options: Sendable {
        package var endpoint: String?
        package var region: String?
        /// Whether the bucket is part of the path instead of the host's name. By default it is where an endpoint is named.
        package var usesPathStyle: Bool?
        /// For how long a request is tried again.
        package var patienceSeconds = 120.0

        package init() {}
    }

    /// `s3://bucket/path`, without a slash at the end.
    package let url: String
    let bucket: String
    /// Empty, or with a slash at the end.
    let prefix: String
    private let address: WebAddress
    private let region: String
    private let patienceSeconds: Double
    private let http: WebClient
    private let credentials: CredentialCache

    package static let scheme = "s3://"

    /// Throws `.configuration`, and `.unavailable` when the source of credentials keeps failing.
    package init(_ url: String, _ options: Options) throws(GraphError) {
        let parts = url.trimmingPrefix(Self.scheme).split(separator: "/").map(String.init)
        guard let bucket = parts.first, bucket == percentEncoded(bucket), !parts.contains(".."), !parts.contains(".")
        else {
            throw GraphError(.configuration, "\(url): expected s3://bucket/path")
        }
        self.url = Self.scheme + parts.joined(separator: "/")
        (self.bucket, prefix) = (bucket, parts.dropFirst().map { $0 + "/" }.joined())
        let profile = AWSProfile()
        region = options.region ?? profile.region ?? "us-east-1"
        let named = options.endpoint ?? profile.endpoint
        // No certificate fits a bucket with a dot in the name of a host.
        let usesPathStyle =
            options.usesPathStyle ?? ["path": true, "virtual": false][profile.addressingStyle]
            ?? (named != nil || bucket.contains("."))
        var endpoint = named ?? AWSProfile.defaultEndpoint("s3", region)
        while endpoint.hasSuffix("/") { endpoint.removeLast() }
        do throws(GraphError) {
            address = try WebAddress(
                usesPathStyle ? "\(endpoint)/\(bucket)/" : endpoint.replacing("://", with: "://\(bucket).") + "/")
        } catch {
            throw GraphError(.configuration, "the endpoint \(endpoint) is not valid: \(error.message)")
        }
        let security = address.isSecure ? try TLSClient(authorityPath: profile.authorityPath, identity: nil) : nil
        http = try WebClient(address, tls: security, proxy: Proxy(for: address))
        credentials = try CredentialCache(patienceSeconds: options.patienceSeconds)
        patienceSeconds = options.patienceSeconds
    }

    /// Tells this place from all others.
    package var identity: String { "\(address)\(prefix)" }

    // MARK: Objects

    package func put(_ key: String, _ bytes: [UInt8]) throws(FileError) { _ = try send(writing(key, bytes)) }

    /// Fewer bytes only where the object ends. Throws `.notFound` for a missing object.
    package func get(_ key: String, range: Range<UInt64>? = nil) throws(FileError) -> [UInt8] {
        var request = S3Request(method: "GET", key: key)
        request.headers["range"] = range.map { "bytes=\($0.lowerBound)-\($0.upperBound - 1)" }
        let answer = try send(request)
        guard let range, answer.status == 200 else { return answer.body }
        return Array(answer.body.dropFirst(Int(range.lowerBound)).prefix(range.count))
    }

    /// Does nothing for a missing object.
    package func remove(_ key: String) throws(FileError) {
        do throws(FileError) { _ = try send(S3Request(method: "DELETE", key: key)) } catch
            where error.kind == .notFound
        {}
    }

    package struct Object: Sendable {
        /// What follows the prefix that was asked for.
        package let name: String
        package let byteCount: UInt64
        /// By the store's clock, since 1970.
        package let modifiedSeconds: Int64
    }

    /// The objects whose keys begin in a certain way, sorted. With a limit there may be more.
    package func list(_ start: String, limit: Int = .max) throws(FileError) -> [Object] {
        var request = S3Request(method: "GET", key: "", query: ["list-type": "2", "prefix": prefix + start])
        var objects: [Object] = []
        repeat {
            let page = try document(request, "ListBucketResult")
            for entry in page.all("Contents") {
                guard let key = entry["Key"], let byteCount = entry["Size"].flatMap(UInt64.init),
                    case .dateTime(let seconds, _, _, _)? = entry["LastModified"].flatMap({ Temporal($0, .dateTime) })
                else { throw failure(.other, request, "an entry of the list lacks its key, size or time") }
                objects.append(Object(name: name(key, after: start), byteCount: byteCount, modifiedSeconds: seconds))
            }
            request.query["continuation-token"] = page["NextContinuationToken"]
            if page["IsTruncated"] != "true" { break }
            guard page["NextContinuationToken"] != nil else { throw failure(.other, request, "the list breaks off") }
        } while objects.count < limit
        return objects.sorted { $0.name < $1.name }
    }

    // MARK: Requests

    func name(_ key: String, after start: String) -> String {
        String(decoding: key.utf8.dropFirst(prefix.utf8.count + start.utf8.count), as: UTF8.self)
    }

    /// A request whose body the store compares with a checksum.
    func writing(_ key: String, _ bytes: [UInt8], query: [String: String] = [:]) -> S3Request {
        let digest = Crypto.md5(bytes)
        var request = S3Request(method: "PUT", key: key, query: query, body: bytes)
        request.headers = ["content-type": "application/octet-stream"]
        if !digest.isEmpty { request.headers["content-md5"] = Base64.encode(digest) }
        return request
    }

    /// The answer to a request, whose name must begin with `root`. Stores differ in what follows.
    func document(_ request: S3Request, _ root: String) throws(FileError) -> XMLTree {
        let body = try send(request).body
        guard let document = try? XMLTree(utf8: body), document.name.hasPrefix(root) else {
            throw failure(.other, request, "the response is not that of an S3 server")
        }
        return document
    }

    func send(_ request: S3Request) throws(FileError) -> ClientResponse {
        let path = request.key.isEmpty ? address.path : address.path + Self.encoded(prefix + request.key)
        let target = request.query.isEmpty ? path : "\(path)?\(request.queryText)"
        var backoff = Backoff(patienceSeconds: patienceSeconds)
        // Some sources give new credentials each time, so a second refusal is final.
        var mayRenew = true
        while true {
            let used = credentials.current()
            let headers = request.signedHeaders(
                host: address.authority, path: path, region: region, used, at: wallClockMilliseconds())
            var problem: FileError
            switch Result(catching: { () throws(GraphError) in
                try http.sendBlocking(
                    ClientRequest(request.method, target, headers: headers, body: request.body, timeout: .idle(30_000)),
                    limit: 1 << 30)
            }) {
            case .failure(let error): problem = failure(.other, request, error.message)
            case .success(let answer):
                // S3 has sent status 200 already when it fails to join the parts of an upload.
                let hasFailedLate = request.method == "POST" && (try? XMLTree(utf8: answer.body))?.name == "Error"
                if (200..<300).contains(answer.status), !hasFailedLate { return answer }
                problem = refusal(request, answer)
                if problem.kind == .io { break }
                guard problem.kind == .permission, mayRenew else { throw problem }
                switch Result(catching: { () throws(GraphError) in try credentials.replace(used) }) {
                case .success(true): mayRenew = false
                case .success(false): throw problem
                case .failure(let error):
                    problem = failure(.permission, request, "\(problem.detail); \(error.message)")
                    // A source of temporary credentials has worked before, so whatever is wrong with it may pass.
                    guard error.code == .unavailable || used.expiresAt != nil else { throw problem }
                }
            }
            guard backoff.pause() else {
                throw failure(.other, request, "\(problem.detail); gave up after \(Int(patienceSeconds)) s")
            }
        }
    }

    private static let transientCodes: Set = [
        "BadDigest", "XAmzContentSHA256Mismatch", "RequestTimeout", "IncompleteBody", "OperationAborted",
        "ConditionalRequestConflict", "SlowDown", "RequestLimitExceeded", "PriorRequestNotComplete",
    ]

    /// Its kind is `.io` where another try may help.
    private func refusal(_ request: S3Request, _ answer: ClientResponse) -> FileError {
        let document = try? XMLTree(utf8: answer.body)
        let code = document?["Code"] ?? ""
        let kind: FileError.Kind =
            if answer.status == 507 || code.contains("Quota") {
                .noSpace
            } else if answer.status == 403 || code.hasSuffix("Token") || code == "TokenRefreshRequired" {
                .permission
            } else if answer.status == 404, code != "NoSuchBucket" {
                .notFound
            } else if answer.status >= 500 || [200, 307, 408, 429].contains(answer.status)
                || Self.transientCodes.contains(code) || code.contains("Throttl")
            {
                .io
            } else {
                .other
            }
        let other = answer.header("x-amz-bucket-region") ?? document?["Region"] ?? region
        let advice = other == region ? "" : "; the bucket is in region \(other), not \(region)"
        return failure(
            kind, request, "the store answers \(answer.status) \(document.flatMap(Self.cause) ?? "")\(advice)")
    }

    private static func cause(_ document: XMLTree) -> String? {
        document["Code"].map { code in
            [code, String(document["Message"]?.prefix(300) ?? "")].filter { !$0.isEmpty }.joined(separator: ": ")
        }
    }

    func failure(_ kind: FileError.Kind, _ request: S3Request, _ detail: String) -> FileError {
        let operation = request.key.isEmpty ? "list" : ["GET": "get", "DELETE": "remove"][request.method] ?? "put"
        return FileError(kind, operation: operation, path: "\(url)/\(request.key)", detail: detail)
    }

    private static func encoded(_ key: String) -> String {
        key.split(separator: "/", omittingEmptySubsequences: false).map { percentEncoded(String($0)) }.joined(
            separator: "/")
    }
}
