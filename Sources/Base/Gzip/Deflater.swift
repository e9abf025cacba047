internal import CZlib

/// Compresses bytes to one gzip member (RFC 1952). Only one thread may use it at a time.
public final class Deflater {
    private let stream: UnsafeMutablePointer<z_stream>
    private let isReady: Bool

    /// - Parameter level: 1 (fastest) to 9 (smallest).
    public init(level: Int) {
        stream = .allocate(capacity: 1)
        stream.initialize(to: z_stream())
        isReady = martlet_deflate_init(stream, Int32(level)) == Z_OK
    }

    deinit {
        if isReady { deflateEnd(stream) }
        stream.deallocate()
    }

    private static let inputByteCountMaximum = 1 << 30

    /// How a call of ``deflate(_:_:into:)`` treats the end of its input.
    public enum End {
        /// Nothing: more input follows. zlib may hold some of this input back to compress it better.
        case none
        /// Writes everything out, so that a reader can decompress all input so far.
        case flushed
        /// Ends the gzip member. No call may follow.
        case finished
    }

    /// Compresses the bytes and appends the result to `packed`. Returns false when there was no memory to set zlib up.
    public func deflate(_ bytes: UnsafeRawBufferPointer, _ end: End, into packed: inout [UInt8]) -> Bool {
        guard isReady else { return false }
        // zlib counts its input in 32 bits.
        if bytes.count > Self.inputByteCountMaximum {
            let first = UnsafeRawBufferPointer(rebasing: bytes.prefix(Self.inputByteCountMaximum))
            let rest = UnsafeRawBufferPointer(rebasing: bytes.dropFirst(Self.inputByteCountMaximum))
            return deflate(first, .none, into: &packed) && deflate(rest, end, into: &packed)
        }
        let flush =
            switch end {
            case .none: Z_NO_FLUSH
            case .flushed: Z_SYNC_FLUSH
            case .finished: Z_FINISH
            }
        // zlib declares its input as mutable but does not change it.
        stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress?.assumingMemoryBound(to: UInt8.self))
        stream.pointee.avail_in = UInt32(bytes.count)
        var isDone = false
        while !isDone {
            let space = max(1024, Int(deflateBound(stream, UInt(stream.pointee.avail_in))))
            let start = packed.count
            packed.append(contentsOf: repeatElement(0, count: space))
            let written = packed.withUnsafeMutableBufferPointer { buffer in
                stream.pointee.next_out = buffer.baseAddress! + start
                stream.pointee.avail_out = UInt32(space)
                let code = CZlib.deflate(stream, flush)
                // zlib left room in the buffer, so it has nothing more to write.
                isDone = stream.pointee.avail_out > 0 || code == Z_STREAM_END
                return space - Int(stream.pointee.avail_out)
            }
            packed.removeLast(space - written)
        }
        stream.pointee.next_in = nil
        return true
    }
}
