/// A pattern in which `*` stands for any part of a text.
struct Glob: Sendable, Equatable {
    private let pattern: [UInt8]
    /// The byte that stands for any one byte, if there is such a one.
    private let joker: UInt8?

    init(_ pattern: String, joker: Unicode.Scalar? = nil) {
        self.pattern = Array(pattern.utf8)
        self.joker = joker.map(UInt8.init(ascii:))
    }

    /// Goes back no further than to the last star, so its time is bounded by the product of the lengths.
    func matches(_ string: String) -> Bool {
        let text = Array(string.utf8)
        let star = UInt8(ascii: "*")
        var at = 0
        var place = 0
        var last: (place: Int, at: Int)?
        while at < text.count {
            if place < pattern.count, pattern[place] == star {
                last = (place, at)
                place += 1
            } else if place < pattern.count, pattern[place] == text[at] || pattern[place] == joker {
                at += 1
                place += 1
            } else if let before = last {
                last = (before.place, before.at + 1)
                place = before.place + 1
                at = before.at + 1
            } else {
                return false
            }
        }
        return pattern[place...].allSatisfy { $0 == star }
    }
}
