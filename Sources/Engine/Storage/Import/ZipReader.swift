internal import FileSystem
internal import GraphModel
internal import Gzip

/// The content of the only file in a ZIP archive. Directories and hidden files, as macOS adds them, are passed over.
///
/// It goes by the header before each file, and not by the directory at the end, so the archive may come through a pipe.
/// A second file is therefore noticed only behind the first, and is an error then.
///
/// - Source: PKWARE's APPNOTE.TXT, section 4.3.
final class ZipReader {
    static let magic: [UInt8] = [0x50, 0x4B, 0x03, 0x04]

    private struct Entry {
        let name: String
        /// nil for a file that is not compressed.
        let inflater: Inflater?
        /// nil if it follows the content, in a descriptor.
        let checksum: UInt32?
        let hasLongSizes: Bool
        /// Of a file that is not compressed.
        var remainingByteCount: UInt64
        var checksumSoFar: UInt32 = 0

        var isWanted: Bool {
            let lastName = name.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
            return !lastName.isEmpty && !lastName.hasPrefix(".") && !name.hasPrefix("__MACOSX/")
        }
    }

    private static let pieceByteCount: Int = 64 << 10
    private static let descriptorMagic: UInt32 = 0x0807_4B50
    /// How the first files of Office's and OpenDocument's archives are called.
    private static let namesInSpreadsheets: [String] = [
        "[Content_Types].xml", "_rels/", "docProps/", "xl/", "mimetype",
    ]

    private let archiveName: String
    private let origin: DocumentBytes
    /// Read from the origin, and not used yet.
    private var input: ArraySlice<UInt8>
    /// nil behind the wanted file.
    private var entry: Entry?
    private(set) var consumedByteCount: UInt64

    /// - Parameter origin: gives what follows ``magic``.
    init(_ origin: @escaping DocumentBytes, name: String) throws(GraphError) {
        archiveName = name
        self.origin = origin
        input = Self.magic[...]
        consumedByteCount = UInt64(Self.magic.count)
        guard let first = try nextWantedEntry() else { throw failure("it has no file") }
        entry = first
    }

    /// Fills the buffer. Returns how many bytes it holds, fewer than fit only at the end of the file.
    func read(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        guard var current = entry else { return 0 }
        let count = try read(&current, into: buffer)
        entry = count < buffer.count ? nil : current
        if entry == nil, let other = try nextWantedEntry() {
            throw failure("it has \(other.name) beside \(current.name): unpack it, and name the files")
        }
        return count
    }

    // MARK: Entries

    private func nextWantedEntry() throws(GraphError) -> Entry? {
        while var next = try readHeader() {
            if Self.namesInSpreadsheets.contains(where: next.name.hasPrefix) {
                throw failure("it is a spreadsheet or a document: save it as CSV")
            }
            if next.isWanted { return next }
            let scratch = UnsafeMutableRawBufferPointer.allocate(byteCount: Self.pieceByteCount, alignment: 1)
            defer { scratch.deallocate() }
            while try read(&next, into: scratch) == scratch.count {}
        }
        return nil
    }

    /// nil where the directory begins.
    private func readHeader() throws(GraphError) -> Entry? {
        let signature = try take(Self.magic.count)
        guard signature == Self.magic else {
            if signature.starts(with: "PK".utf8) { return nil }
            throw failure("it is damaged before byte \(consumedByteCount)")
        }
        let versionByteCount = 2
        _ = try take(versionByteCount)
        let flags: UInt16 = try number()
        let method: UInt16 = try number()
        let timeByteCount = 4
        _ = try take(timeByteCount)
        let checksum: UInt32 = try number()
        let packedByteCount: UInt32 = try number()
        let _: UInt32 = try number()
        let nameByteCount: UInt16 = try number()
        let extraByteCount: UInt16 = try number()
        let name = String(decoding: try take(Int(nameByteCount)), as: UTF8.self)
        let longByteCount = Self.longByteCount(inExtraFields: try take(Int(extraByteCount)))

        let isEncrypted = flags & 1 != 0
        let hasDescriptor = flags & 8 != 0
        let isDeflated = method == 8
        // Without compression only the header can tell where a file ends.
        let isStored = method == 0 && (!hasDescriptor || packedByteCount > 0 || name.hasSuffix("/"))
        guard !isEncrypted, isDeflated || isStored else {
            throw failure("\(name) is encrypted, or packed in a rare way: unpack it")
        }
        return Entry(
            name: name, inflater: isDeflated ? Inflater(isRaw: true) : nil, checksum: hasDescriptor ? nil : checksum,
            hasLongSizes: longByteCount != nil,
            remainingByteCount: packedByteCount == .max ? longByteCount ?? 0 : UInt64(packedByteCount))
    }

    /// The file's length in the field of ZIP64; nil without that field.
    private static func longByteCount(inExtraFields bytes: [UInt8]) -> UInt64? {
        var fields = ByteReader(bytes)
        while let id = try? fields.read(UInt16.self), let byteCount = try? fields.read(UInt16.self) {
            if id == 1 { return try? fields.read(UInt64.self) }
            guard (try? fields.readRaw(Int(byteCount))) != nil else { break }
        }
        return nil
    }

    /// As ``read(into:)``. At the end of the file it compares the checksum.
    private func read(_ entry: inout Entry, into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var count = 0
        if let inflater = entry.inflater {
            count = try inflate(by: inflater, into: buffer)
        } else {
            count = Int(min(UInt64(buffer.count), entry.remainingByteCount))
            buffer.copyBytes(from: try take(count))
            entry.remainingByteCount -= UInt64(count)
        }
        entry.checksumSoFar = zipChecksum(
            UnsafeRawBufferPointer(rebasing: buffer[..<count]), continuing: entry.checksumSoFar)
        if count == buffer.count { return count }
        if let inflater = entry.inflater { input = ArraySlice(inflater.unusedInput) }
        let checksum = if let known = entry.checksum { known } else { try readDescriptor(of: entry) }
        guard checksum == entry.checksumSoFar else { throw failure("the checksum of \(entry.name) is wrong") }
        return count
    }

    private func inflate(by inflater: Inflater, into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var done = 0
        while done < buffer.count, !inflater.isBetweenMembers {
            if inflater.needsInput {
                if input.isEmpty { try readMore() }
                inflater.give(Array(input), input.count)
                input = []
            }
            switch inflater.inflate(into: UnsafeMutableRawBufferPointer(rebasing: buffer[done...])) {
            case .bytes(let count): done += count
            case .failure(let what): throw failure(what)
            }
        }
        return done
    }

    /// Returns its checksum.
    private func readDescriptor(of entry: Entry) throws(GraphError) -> UInt32 {
        var checksum: UInt32 = try number()
        if checksum == Self.descriptorMagic { checksum = try number() }
        _ = try take(entry.hasLongSizes ? 16 : 8)
        return checksum
    }

    // MARK: The archive's bytes

    private func number<T: FixedWidthInteger>() throws(GraphError) -> T {
        try take(T.bitWidth / 8).reversed().reduce(0) { $0 << 8 | T($1) }
    }

    private func take(_ count: Int) throws(GraphError) -> [UInt8] {
        while input.count < count { try readMore() }
        defer { input = input.dropFirst(count) }
        return Array(input.prefix(count))
    }

    private func readMore() throws(GraphError) {
        var piece = [UInt8](repeating: 0, count: Self.pieceByteCount)
        let count = try piece.withUnsafeMutableBufferPointer { buffer throws(GraphError) in try origin(.init(buffer)) }
        guard count > 0 else { throw failure("it ends too early") }
        consumedByteCount += UInt64(count)
        // A new array, because a slice keeps all that was dropped from it.
        input = ArraySlice(Array(input) + piece[..<count])
    }

    private func failure(_ what: String) -> GraphError {
        GraphError(.externalResource, "\(archiveName) is a ZIP archive, and \(what)")
    }
}
