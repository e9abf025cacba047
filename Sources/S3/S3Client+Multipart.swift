package import FileSystem
internal import HTTPClient

extension S3Client {
    /// An object that is being uploaded in parts. Nobody sees it before it is complete.
    package struct Upload: Sendable {
        package let key: String
        fileprivate let id: String
    }

    /// Uploads that were begun and not completed, of keys that begin in a certain way; at most a thousand.
    package func unfinishedUploads(_ start: String) throws(FileError) -> [Upload] {
        let request = S3Request(method: "GET", key: "", query: ["uploads": "", "prefix": prefix + start])
        return try document(request, "ListMultipartUploads").all("Upload").compactMap { entry in
            guard let key = entry["Key"], let id = entry["UploadId"] else { return nil }
            return Upload(key: name(key, after: ""), id: id)
        }
    }

    /// Frees the parts of an upload.
    package func abandon(_ upload: Upload) throws(FileError) {
        let request = S3Request(method: "DELETE", key: upload.key, query: ["uploadId": upload.id])
        do throws(FileError) { _ = try send(request) } catch  where error.kind == .notFound {}
    }

    /// Uploads an object in parts, and leaves out those that an unfinished upload of this key has. So a key must stand for
    /// one content.
    ///
    /// - Parameter part: gives the part with a number from 0. All but the last have at least 5 MiB.
    package func put(_ key: String, partCount: Int, part: (Int) throws(FileError) -> [UInt8]) throws(FileError) {
        var tags: [Int: String] = [:]
        let id: String
        if let unfinished = try unfinishedUploads(key).first(where: { $0.key == key }) {
            id = unfinished.id
            let request = S3Request(method: "GET", key: key, query: ["uploadId": id])
            for entry in try document(request, "ListParts").all("Part") {
                if let number = entry["PartNumber"].flatMap(Int.init) { tags[number] = entry["ETag"] }
            }
        } else {
            let request = S3Request(method: "POST", key: key, query: ["uploads": ""])
            id = try document(request, "InitiateMultipartUpload")["UploadId"] ?? ""
        }
        var list = ""
        for number in 1...partCount {
            if tags[number] == nil {
                let query = ["partNumber": "\(number)", "uploadId": id]
                tags[number] = try send(writing(key, part(number - 1), query: query)).header("etag")
            }
            list += "<Part><PartNumber>\(number)</PartNumber><ETag>\(tags[number] ?? "")</ETag></Part>"
        }
        let request = S3Request(
            method: "POST", key: key, query: ["uploadId": id], headers: ["content-type": "application/xml"],
            body: Array("<CompleteMultipartUpload>\(list)</CompleteMultipartUpload>".utf8))
        _ = try document(request, "CompleteMultipartUpload")
    }
}
