import S3
import Testing

@Suite struct SignatureTests {
    /// With the example credentials and date of Amazon's documentation of Signature Version 4.
    private func authorization(_ request: S3Request, token: String? = nil, path: String) -> String {
        let credentials = AWSProfile.Credentials(
            id: "EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", sessionToken: token)
        let headers = request.signedHeaders(
            host: "examplebucket.s3.amazonaws.com", path: path, region: "us-east-1", credentials, at: 1_369_353_600_000)
        return headers.first { $0.0 == "authorization" }?.1 ?? ""
    }

    @Test func signaturesMatchThePublishedExamples() {
        let get = authorization(
            S3Request(method: "GET", key: "test.txt", headers: ["range": "bytes=0-9"]), path: "/test.txt")
        #expect(get.hasSuffix("=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"))
        let list = authorization(S3Request(method: "GET", key: "", query: ["prefix": "J", "max-keys": "2"]), path: "/")
        #expect(list.hasSuffix("=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"))
    }

    @Test func bodyAndSessionTokenAreSigned() {
        let (one, two) = (S3Request(method: "PUT", key: "a", body: [1]), S3Request(method: "PUT", key: "a", body: [2]))
        #expect(authorization(one, path: "/a") != authorization(two, path: "/a"))
        #expect(authorization(one, token: "t", path: "/a").contains(";x-amz-security-token,"))
    }
}
