internal import MartletText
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
    /// - Parameter block: gives the block with a number from 0. All but the last have at least 5 MiB.
    package func put(_ key: String, blockCount: Int, block: (Int) throws(FileError) -> [UInt8]) throws(FileError) {
        var (id, tags) =
            if let resumed = try resumeUpload(key) { resumed } else { (try beginUpload(key), [Int: String]()) }
        var list = ""
        for (number, blocks) in zip(1..., Self.parts(blockCount: blockCount)) {
            if tags[number] == nil {
                var part = try block(blocks.lowerBound)
                for next in blocks.dropFirst() { part += try block(next) }
                let query = ["partNumber": "\(number)", "uploadId": id]
                tags[number] = try send(writing(key, part, query: query)).header("etag")
            }
            list += "<Part><PartNumber>\(number)</PartNumber><ETag>\(tags[number] ?? "")</ETag></Part>"
        }
        let request = S3Request(
            method: "POST", key: key, query: ["uploadId": id], headers: ["content-type": "application/xml"],
            body: Array("<CompleteMultipartUpload>\(list)</CompleteMultipartUpload>".utf8))
        _ = try document(request, "CompleteMultipartUpload")
    }

    /// The blocks of each part. S3 takes at most 10,000 parts, and R2 wants all but the last of one size.
    package static func parts(blockCount: Int) -> [Range<Int>] {
        let size = (blockCount - 1) / 10_000 + 1
        return stride(from: 0, to: blockCount, by: size).map { $0..<min($0 + size, blockCount) }
    }

    private func beginUpload(_ key: String) throws(FileError) -> String {
        let request = S3Request(method: "POST", key: key, query: ["uploads": ""])
        return try document(request, "InitiateMultipartUpload")["UploadId"] ?? ""
    }

    /// The id of an unfinished upload and the ETags of its parts; nil if there is none, or no right to list it.
    private func resumeUpload(_ key: String) throws(FileError) -> (String, [Int: String])? {
        do throws(FileError) {
            guard let id = try unfinishedUploads(key).first(where: { $0.key == key })?.id else { return nil }
            var tags: [Int: String] = [:]
            let request = S3Request(method: "GET", key: key, query: ["uploadId": id])
            for entry in try document(request, "ListParts").all("Part") {
                if let number = entry["PartNumber"].flatMap(Int.init) { tags[number] = entry["ETag"] }
            }
            return (id, tags)
        } catch  where error.kind == .permission {
            return nil
        }
    }
}
