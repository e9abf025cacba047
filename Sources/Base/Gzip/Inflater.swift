internal import CZlib

/// Decompresses a gzip file or body, which may consist of several members (RFC 1952). Only one thread may use it at a
/// time.
///
/// Call ``give(_:_:)`` with the next bytes whenever ``needsInput`` is true, and ``inflate(into:)`` otherwise. At the
/// end of the input ``isBetweenMembers`` must be true, or the data was cut off.
public final class Inflater {
    // `stream` and `input` live as long as this object.
    /// The number of bytes that were written to the buffer, or a message about what went wrong.
    public enum Outcome {
        case bytes(Int)
        case failure(String)
    }
    private let stream: UnsafeMutablePointer<z_stream>
    private var input: UnsafeMutableBufferPointer<UInt8>
    private let isReady: Bool
    /// Whether the input so far ends exactly where a member ends.
    public private(set) var isBetweenMembers = false
    private var hasOutput = false

    public convenience init() { self.init(isRaw: false) }

    /// - Parameter isRaw: for one stream without gzip's header and trailer (RFC 1951), as a ZIP archive has it. Stop at
    ///   ``isBetweenMembers``.
    package init(isRaw: Bool) {
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        input = .allocate(capacity: 0)
        isReady = (isRaw ? martlet_inflate_raw_init(stream) : martlet_inflate_init(stream)) == Z_OK
    }

    deinit {
        if isReady { inflateEnd(stream) }
        stream.deallocate()
        input.deallocate()
    }

    /// Whether all input is used up and all output from it has been handed out.
    public var needsInput: Bool { stream.pointee.avail_in == 0 && !hasOutput }

    /// What was given and not decompressed.
    package var unusedInput: [UInt8] {
        Array(UnsafeBufferPointer(start: stream.pointee.next_in, count: Int(stream.pointee.avail_in)))
    }

    /// Copies the first `count` of these bytes as the next input. Call it only when ``needsInput`` is true.
    public func give(_ bytes: [UInt8], _ count: Int) {
        if input.count < bytes.count {
            input.deallocate()
            input = .allocate(capacity: bytes.count)
        }
        _ = input.update(fromContentsOf: bytes[..<count])
        stream.pointee.next_in = input.baseAddress
        stream.pointee.avail_in = UInt32(count)
    }

    /// Decompresses into the buffer until it is full or the input is used up. Returns 0 bytes when there is no input,
    /// or only padding after the last member.
    public func inflate(into buffer: UnsafeMutableRawBufferPointer) -> Outcome {
        guard isReady else { return .failure("no memory to decompress") }
        if isBetweenMembers {
            // The last block of a tape may be filled up with zeros. Any other byte begins another member.
            while stream.pointee.avail_in > 0, stream.pointee.next_in.pointee == 0 {
                stream.pointee.next_in += 1
                stream.pointee.avail_in -= 1
            }
            if stream.pointee.avail_in == 0 { return .bytes(0) }
            isBetweenMembers = false
            guard inflateReset(stream) == Z_OK else { return .failure("cannot begin the next member") }
        }
        let space = min(buffer.count, 1 << 30)
        stream.pointee.next_out = buffer.baseAddress?.assumingMemoryBound(to: UInt8.self)
        stream.pointee.avail_out = UInt32(space)
        let code = CZlib.inflate(stream, Z_NO_FLUSH)
        let count = space - Int(stream.pointee.avail_out)
        hasOutput = stream.pointee.avail_out == 0 && code == Z_OK
        switch code {
        case Z_STREAM_END: isBetweenMembers = true
        case Z_OK: break
        case Z_BUF_ERROR where count == 0: hasOutput = false
        default:
            let what = stream.pointee.msg.map { String(cString: $0) } ?? "error \(code)"
            return .failure("the compressed data is damaged (\(what))")
        }
        return .bytes(count)
    }
}

/// The CRC-32 that a ZIP archive has of a file.
package func zipChecksum(_ bytes: UnsafeRawBufferPointer, continuing checksum: UInt32) -> UInt32 {
    guard let start = bytes.baseAddress else { return checksum }
    return UInt32(crc32_z(uLong(checksum), start.assumingMemoryBound(to: UInt8.self), bytes.count))
}
