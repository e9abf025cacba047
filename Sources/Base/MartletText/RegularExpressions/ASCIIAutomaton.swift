/// Remembers which set of states a regular expression comes to with each character. A character then costs one look
/// into a table.
///
/// It serves texts of printable ASCII characters. These have no line ends, so `^` and `$` mean their first and last place.
final class ASCIIAutomaton {
    private let instructions: [RegularExpression.Instruction]
    /// The first is the empty one, the second that of the beginning.
    private var sets: [(states: [Int], matches: Bool)] = []
    private var numbers: [[Int]: Int16] = [:]
    /// For each set and byte the next set; -1 when that is not known.
    private var table: ContiguousArray<Int16> = []
    private static let setCountMaximum = 512

    /// nil for long expressions, and for those with other assertions, look-arounds or back-references.
    init?(_ instructions: [RegularExpression.Instruction]) {
        guard instructions.count <= 1000 else { return nil }
        for instruction in instructions {
            switch instruction {
            case .scalar, .any, .set, .split, .jump, .match: continue
            case .assert(.start), .assert(.lineStart), .assert(.end), .assert(.lineEnd), .assert(.lastLineEnd): continue
            default: return nil
            }
        }
        self.instructions = instructions
        _ = number([])
        _ = number(closure(of: [0], isAtStart: true))
    }

    /// nil when the text is empty, has other characters, or needs too many sets.
    func matchesAll(of text: UnsafeRawBufferPointer) -> Bool? {
        var set = 1
        for byte in text {
            var next = table[set << 8 | Int(byte)]
            if next < 0 {
                guard let learnt = learn(set, byte) else { return nil }
                next = learnt
            }
            if next == 0 { return false }
            set = Int(next)
        }
        return text.isEmpty ? nil : sets[set].matches
    }

    private func learn(_ set: Int, _ byte: UInt8) -> Int16? {
        guard 0x20..<0x7F ~= byte, sets.count < Self.setCountMaximum else { return nil }
        let next = number(closure(of: sets[set].states.filter { instructions[$0].takes(UInt32(byte)) }.map { $0 + 1 }))
        table[set << 8 | Int(byte)] = next
        return next
    }

    private func number(_ states: [Int]) -> Int16 {
        if let number = numbers[states] { return number }
        numbers[states] = Int16(sets.count)
        sets.append((states, closure(of: states, isAtEnd: true).last == instructions.count - 1))
        table.append(contentsOf: repeatElement(-1, count: 256))
        return Int16(sets.count - 1)
    }

    /// These states, and all that they lead to without a character, in ascending order.
    private func closure(of states: [Int], isAtStart: Bool = false, isAtEnd: Bool = false) -> [Int] {
        var (found, pending) = (Set<Int>(), states)
        while let state = pending.popLast() {
            guard found.insert(state).inserted else { continue }
            switch instructions[state] {
            case .jump(let target): pending.append(target)
            case .split(let a, let b): pending += [a, b]
            case .assert(.start), .assert(.lineStart): if isAtStart { pending.append(state + 1) }
            case .assert: if isAtEnd { pending.append(state + 1) }
            default: break
            }
        }
        return found.sorted()
    }
}
