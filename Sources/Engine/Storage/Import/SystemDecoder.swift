internal import Glibc

/// Converts text to UTF-8 by the C library's `iconv`.
final class SystemDecoder {
    private let handle: iconv_t
    /// The first bytes of a character that is not complete yet.
    private var rest: [UInt8] = []

    /// Other names for encodings that the C library has built in. Their usual names need additional files, which small
    /// systems lack.
    private static let builtInNames = ["utf-32le": "UCS-4LE", "utf-32be": "UCS-4BE"]

    /// nil when the C library does not know the name.
    init?(_ name: String) {
        let name = Self.builtInNames[name.lowercased()] ?? name
        guard let handle = iconv_open("UTF-8", name), handle != iconv_t(bitPattern: -1) else { return nil }
        self.handle = handle
    }

    deinit { iconv_close(handle) }

    /// Decodes the next bytes and appends the text. Bytes that are no character become U+FFFD.
    func decode(_ bytes: UnsafeBufferPointer<UInt8>, isAtEnd: Bool, into text: inout [UInt8]) {
        var input = rest + Array(bytes)
        // A character takes at most four times as many bytes in UTF-8 as in another encoding.
        var output = [UInt8](repeating: 0, count: input.count * 4 + 16)
        var position = 0
        while position < input.count {
            var left = input.count - position
            var room = output.count
            let handle = handle
            let outcome = input.withUnsafeMutableBytes { input -> Int in
                output.withUnsafeMutableBytes { output -> Int in
                    var from = input.baseAddress.map { ($0 + position).assumingMemoryBound(to: CChar.self) }
                    var to = output.baseAddress.map { $0.assumingMemoryBound(to: CChar.self) }
                    return iconv(handle, &from, &left, &to, &room) == -1 ? Int(errno) : 0
                }
            }
            text += output[..<(output.count - room)]
            position = input.count - left
            if outcome == 0 { break }
            // EINVAL means that the last character is incomplete. Its other bytes come with the next call.
            if outcome == Int(EINVAL), !isAtEnd { break }
            if outcome != Int(E2BIG) {
                text += [0xEF, 0xBF, 0xBD]
                position += 1
            }
        }
        rest = Array(input[min(position, input.count)...])
    }
}
