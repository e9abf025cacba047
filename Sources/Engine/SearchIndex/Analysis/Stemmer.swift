internal import CStemmer

/// A stemmer of Snowball's library. One thread at a time may use it.
final class Stemmer {
    private let handle: OpaquePointer

    /// nil when the library lacks the algorithm.
    init?(_ algorithm: String) {
        guard let handle = sb_stemmer_new(algorithm, "UTF_8") else { return nil }
        self.handle = handle
    }

    deinit { sb_stemmer_delete(handle) }

    func stem(_ word: inout [UInt8]) {
        guard let stem = sb_stemmer_stem(handle, word, Int32(word.count)),
            case let count = Int(sb_stemmer_length(handle)), count > 0
        else { return }
        word.replaceSubrange(word.indices, with: UnsafeBufferPointer(start: stem, count: count))
    }
}
