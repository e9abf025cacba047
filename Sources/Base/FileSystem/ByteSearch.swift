internal import CMartlet

/// The offset at which `part` first occurs in `bytes`, at `start` or later; nil when it does not occur. Takes linear
/// time.
package func firstOffset(
    of part: UnsafeRawBufferPointer, in bytes: UnsafeRawBufferPointer, from start: Int = 0
) -> Int? {
    guard start >= 0, start <= bytes.count, part.count <= bytes.count - start else { return nil }
    guard let partStart = part.baseAddress, let base = bytes.baseAddress, part.count > 0 else { return start }
    guard let found = martlet_find_bytes(base + start, bytes.count - start, partStart, part.count) else { return nil }
    return found - base
}

/// The same for the UTF-8 bytes of strings. Native strings are not copied.
package func firstOffset(of part: String, in text: String, from start: Int = 0) -> Int? {
    var (part, text) = (part, text)
    return text.withUTF8 { bytes in
        part.withUTF8 { firstOffset(of: UnsafeRawBufferPointer($0), in: UnsafeRawBufferPointer(bytes), from: start) }
    }
}
