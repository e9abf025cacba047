/// Words that are not indexed. As a filter it drops them.
struct StopList: TokenFilter, Sendable {
    static let none = StopList("")
    static let english = StopList(
        """
        a an and are as at be but by for if in into is it no not of on or such that the their then there these they this
        to was will with
        """)

    let words: [String]
    private let set: Set<Word>
    private let longestCount: Int

    /// - Parameter list: the words, between spaces and line breaks.
    init(_ list: String) {
        let all = list.unicodeScalars.split { $0 == " " || $0 == "\n" }.map(Word.init)
        words = all.map { String(String.UnicodeScalarView($0)) }
        set = Set(all)
        longestCount = all.map(\.count).max() ?? 0
    }

    func contains(_ word: Word) -> Bool { word.count <= longestCount && set.contains(word) }

    func apply(to word: inout Word) -> Bool { !contains(word) }
}
