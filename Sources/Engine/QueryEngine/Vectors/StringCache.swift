internal import GraphModel

/// Makes values of texts, and lets equal texts share one object. It stops trying where texts seldom repeat.
struct StringCache {
    /// By a hash of their bytes. Empty until there have been enough texts to pay for it.
    private var strings: ContiguousArray<StringValue?> = []
    private var textCount = 0
    private var missCount = 0

    private static let placeCount = 1 << 11
    /// The cache keeps no longer text alive.
    private static let byteCountMaximum = 64

    /// False once most texts have been new.
    var isUseful: Bool { missCount < Self.placeCount + textCount / 2 }

    mutating func value(_ bytes: UnsafeRawBufferPointer) -> Value {
        guard isUseful else { return .string(String(decoding: bytes, as: UTF8.self)) }
        textCount += 1
        if textCount == Self.placeCount / 4 { strings = ContiguousArray(repeating: nil, count: Self.placeCount) }
        let place = Int(truncatingIfNeeded: bytes.hash(seed: 0x9E37_79B9_7F4A_7C15)) & (Self.placeCount - 1)
        if !strings.isEmpty, let known = strings[place] {
            var text = known.text
            if text.withUTF8({ bytes.hasSameBytes(as: UnsafeRawBufferPointer($0)) }) { return .string(known) }
        }
        missCount += 1
        let made = StringValue(String(decoding: bytes, as: UTF8.self))
        if !strings.isEmpty, bytes.count <= Self.byteCountMaximum { strings[place] = made }
        return .string(made)
    }
}
