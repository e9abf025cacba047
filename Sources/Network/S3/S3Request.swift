internal import Cryptography
internal import FileSystem
internal import GraphModel

/// One request to a bucket.
package struct S3Request {
    let method: String
    /// Empty for the bucket itself.
    let key: String
    var query: [String: String]
    /// With names in lower case.
    var headers: [String: String]
    let body: [UInt8]

    package init(
        method: String, key: String, query: [String: String] = [:], headers: [String: String] = [:], body: [UInt8] = []
    ) {
        (self.method, self.key, self.query, self.headers, self.body) = (method, key, query, headers, body)
    }

    var queryText: String {
        query.sorted { $0.key < $1.key }.map { "\(percentEncoded($0.key))=\(percentEncoded($0.value))" }.joined(
            separator: "&")
    }

    /// All headers, with those of AWS's Signature Version 4. The signature covers the body.
    ///
    /// - Parameter milliseconds: the present time, since 1970.
    package func signedHeaders(
        host: String, path: String, region: String, service: String = "s3", _ credentials: AWSProfile.Credentials,
        at milliseconds: Int64
    ) -> [(String, String)] {
        func hash(_ bytes: some Sequence<UInt8>) -> String { Crypto.hexadecimal(Crypto.sha256(Array(bytes))) }
        let time = timestampText(milliseconds).prefix(19).filter { $0 != "-" && $0 != ":" } + "Z"
        let bodyHash = hash(body)
        var all = headers
        (all["host"], all["x-amz-date"], all["x-amz-content-sha256"]) = (host, time, bodyHash)
        all["x-amz-security-token"] = credentials.sessionToken
        let sorted = all.sorted { $0.key < $1.key }
        let names = sorted.map(\.key).joined(separator: ";")
        let canonical = [method, path, queryText] + sorted.map { "\($0.key):\($0.value)" } + ["", names, bodyHash]
        let scope = [String(time.prefix(8)), region, service, "aws4_request"]
        let statement = [
            "AWS4-HMAC-SHA256", time, scope.joined(separator: "/"), hash(canonical.joined(separator: "\n").utf8),
        ]
        let signature = (scope + [statement.joined(separator: "\n")]).reduce(Array("AWS4\(credentials.secret)".utf8)) {
            Crypto.hmac(key: $0, $1.utf8)
        }
        let authorization =
            "AWS4-HMAC-SHA256 Credential=\(credentials.id)/\(scope.joined(separator: "/")), SignedHeaders=\(names), Signature=\(Crypto.hexadecimal(signature))"
        return sorted.map { ($0.key, $0.value) } + [("authorization", authorization)]
    }
}
