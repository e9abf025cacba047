/// Stems by the system's Snowball.
final class SnowballFilter: TokenFilter {
    private let stemmer: Stemmer?
    private var bytes: [UInt8] = []

    /// - Parameter algorithms: Snowball's names. The first that the library has is used.
    init(_ algorithms: String...) { stemmer = algorithms.lazy.compactMap(Stemmer.init).first }

    var isAvailable: Bool { stemmer != nil }

    func apply(to word: inout Word) -> Bool {
        bytes.replace(withUTF8Of: word)
        stemmer?.stem(&bytes)
        word.removeAll(keepingCapacity: true)
        var decoder = UTF8()
        var iterator = bytes.makeIterator()
        while case .scalarValue(let scalar) = decoder.decode(&iterator) { word.append(scalar) }
        return true
    }
}
