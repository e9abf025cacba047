internal import GraphModel

/// Matches documents in which terms stand at given offsets from each other, or at most `slop` moves away from that.
///
/// Each word of the phrase has one position of its term chosen. That position less the word's offset is where the phrase would
/// start, and the window reaches from the least start to the greatest. Then, as for the smallest range over sorted lists:
///
/// 1. If the window is at most `slop` wide, it counts: the less, the wider it is. As in Lucene, only the narrowest counts of
///    those that one word begins in a row.
/// 2. The leftmost word takes its next position, since only that can make the window narrower.
/// 3. Words of one term take its positions in their order, so the next of them gives way if it has that position, and so on.
///
/// Starts only grow. So the greatest is a running maximum, and a start in the heap is never above the true one: the top is
/// the leftmost word as soon as it is up to date.
final class PhraseScorer: Scorer {
    private struct Word {
        /// Its place in `terms`.
        let term: Int
        let offset: Int
        /// How many earlier words have the same term.
        let repetition: Int
        /// The next word with the same term.
        var follower: Int?
        /// Which of the term's positions is chosen.
        var choice = 0
    }

    /// Ordered by start, then by word.
    private typealias HeapEntry = (start: Int, word: Int)

    /// Each once, so that its positions are read once.
    private let terms: [TermScorer]
    private var words: [Word] = []
    private let slop: Int
    private let ranking: BM25
    private let meter: WorkMeter
    private var heap: [HeapEntry] = []
    private var greatestStart = 0
    private var frequency: Float = 0

    /// - Parameter postings: those of each word's term.
    init(
        _ part: TextPart, _ postings: [Range<Int>], offsets: [Int], slop: Int, field: Int, _ ranking: BM25,
        _ meter: WorkMeter
    ) {
        var terms: [TermScorer] = []
        var lastWords: [Range<Int>: Int] = [:]
        for (own, offset) in zip(postings, offsets) {
            if let earlier = lastWords.updateValue(words.count, forKey: own) {
                words[earlier].follower = words.count
                words.append(Word(term: words[earlier].term, offset: offset, repetition: words[earlier].repetition + 1))
            } else {
                words.append(Word(term: terms.count, offset: offset, repetition: 0))
                terms.append(TermScorer(part, own, field: field, ranking))
            }
        }
        self.terms = terms
        self.slop = slop
        self.ranking = ranking
        self.meter = meter
    }

    override func firstMatch(from target: Int) -> Int {
        var next = terms.firstCommon(from: target)
        while next < Self.end, !matchPositions() {
            guard meter.admits(steps: words.count) else { return Self.end }
            next = terms.firstCommon(from: next + 1)
        }
        return next
    }

    override func score() -> Double { Double(ranking.score(frequency: frequency, norm: terms[0].norm)) }
    override func bound(before end: Int) -> Double { document < end ? Double(ranking.weight) : 0 }

    private func matchPositions() -> Bool {
        frequency = 0
        guard chooseFirstPositions() else { return false }
        invariant(
            words.allSatisfy { word in word.follower.map { words[$0].choice > word.choice } ?? true },
            "words of one term begin at different positions, in their order")
        invariant(heap.allSatisfy { heap[0] <= $0 && $0.start <= greatestStart }, "the window covers every start")
        var word = leftmostWord().word
        var narrowest = greatestStart - start(of: word)
        while true {
            let displacesFollower = words[word].follower.map { words[$0].choice == words[word].choice + 1 } ?? false
            guard advance(word: word) else { break }
            let leftmost = leftmostWord()
            if displacesFollower || start(of: word) > leftmost.start {
                countWindow(width: narrowest)
                word = leftmost.word
                narrowest = .max
            }
            narrowest = min(narrowest, greatestStart - leftmost.start)
        }
        countWindow(width: narrowest)
        return frequency > 0
    }

    private func countWindow(width: Int) { if width <= slop { frequency += 1 / Float(1 + width) } }

    /// Returns false when a term has too few.
    private func chooseFirstPositions() -> Bool {
        for term in terms { term.loadPositions() }
        heap.removeAll(keepingCapacity: true)
        greatestStart = .min
        for word in words.indices {
            guard choose(words[word].repetition, for: word) else { return false }
            heap.append((start(of: word), word))
        }
        for place in (0..<heap.count / 2).reversed() { heap.siftDown(from: place, by: <) }
        return true
    }

    /// Steps 2 and 3. Returns false when the positions are used up, or the search has to end.
    private func advance(word first: Int) -> Bool {
        var word = first
        while meter.admits(steps: 1), choose(words[word].choice + 1, for: word) {
            guard let follower = words[word].follower, words[follower].choice == words[word].choice else { return true }
            word = follower
        }
        return false
    }

    private func choose(_ choice: Int, for word: Int) -> Bool {
        guard choice < terms[words[word].term].positions.count else { return false }
        words[word].choice = choice
        greatestStart = max(greatestStart, start(of: word))
        return true
    }

    private func start(of word: Int) -> Int {
        terms[words[word].term].positions[words[word].choice] - words[word].offset
    }

    private func leftmostWord() -> HeapEntry {
        while case let current = start(of: heap[0].word), current != heap[0].start {
            heap[0].start = current
            heap.siftDown(from: 0, by: <)
        }
        return heap[0]
    }
}
