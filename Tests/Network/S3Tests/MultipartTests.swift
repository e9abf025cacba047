import S3
import Testing

@Suite struct MultipartTests {
    @Test(arguments: [2, 10_000, 10_001, 20_000, 20_001, 655_360])
    func anUploadHasAtMostTenThousandEqualParts(blockCount: Int) {
        let parts = S3Client.parts(blockCount: blockCount)
        #expect(parts.count <= 10_000 && parts.joined().elementsEqual(0..<blockCount))
        #expect(Set(parts.dropLast().map(\.count)).count == 1)
        // An unfinished upload of an earlier release has one block in each part.
        if blockCount <= 10_000 { #expect(parts.count == blockCount) }
    }
}
