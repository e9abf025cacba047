/// Removes an elided word and its apostrophe from the front of a token: l'avion becomes avion.
struct ElisionFilter: TokenFilter, Sendable {
    static let catalan = Self("d l m n s t")
    static let french = Self("c d j l m n s t qu jusqu lorsqu puisqu quoiqu")
    static let irish = Self("b d m")
    static let italian = Self("c d l m s t v gl un agl all coll dagl dall degl dell negl nell pell sugl sull")

    private let elidedWords: [Word]

    private init(_ list: String) { elidedWords = list.tableWords }

    func apply(to word: inout Word) -> Bool {
        guard let apostrophe = word.firstIndex(where: \.isApostrophe) else { return true }
        let front = word[..<apostrophe].lazy.map(LowercaseFilter.lowercased)
        if elidedWords.contains(where: { $0.elementsEqual(front) }) { word.removeSubrange(...apostrophe) }
        return true
    }
}
