/// A set of words that is searched one character at a time.
struct WordTrie: Sendable {
    /// Stands for the characters on the path to it.
    struct Node {
        fileprivate let index: Int
    }

    static let root = Node(index: 0)

    /// For each node, the character that leads to it. The children of a node are neighbours, in ascending order.
    private var characters: [Unicode.Scalar] = ["\0"]
    /// For each node, the index of its first child. Its children end where those of the next node begin.
    private var firstChildren: [Int32] = []
    private var endsWord: [Bool] = []

    /// Makes the nodes breadth first. Each stands for a range of the words, which its children divide.
    /// - Parameter words: in ascending order, each only once.
    init(sorted words: [Word]) {
        var level = [words[...]]
        var depth = 0
        while !level.isEmpty {
            var nextLevel: [ArraySlice<Word>] = []
            for var rest in level {
                let isWord = rest.first?.count == depth
                if isWord { rest.removeFirst() }
                endsWord.append(isWord)
                firstChildren.append(Int32(characters.count))
                while let character = rest.first?[depth] {
                    let child = rest.prefix { $0[depth] == character }
                    characters.append(character)
                    nextLevel.append(child)
                    rest.removeFirst(child.count)
                }
            }
            level = nextLevel
            depth += 1
        }
        firstChildren.append(Int32(characters.count))
    }

    /// nil when no word goes on with this character.
    func child(of node: Node, by character: Unicode.Scalar) -> Node? {
        var low = Int(firstChildren[node.index])
        var high = Int(firstChildren[node.index + 1])
        while low < high {
            let middle = (low + high) / 2
            if characters[middle] == character { return Node(index: middle) }
            if characters[middle] < character { low = middle + 1 } else { high = middle }
        }
        return nil
    }

    func isWord(_ node: Node) -> Bool { endsWord[node.index] }
}
