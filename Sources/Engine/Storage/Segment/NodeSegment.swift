internal import FileSystem
internal import GraphModel

/// A range of nodes: their labels, their properties, and their relationships in both directions.
final class NodeSegment: @unchecked Sendable {
    // Safety: everything is written by the initialiser only. Every pointer leads into the mapping of `file`, which
    // never changes and is kept as long as this object.
    enum Tag {
        /// For each direction whether all relationships have the same type, and which.
        static let types: UInt32 = 1
        static let labelSets: UInt32 = 2
        static let labelSetOfNode: UInt32 = 3
    }

    let file: SegmentFile
    let columns: ColumnSet
    let outgoing: Adjacency
    let incoming: Adjacency
    let slotCount: Int
    /// For each slot the number of its label set: an index into `labelSets` plus 1. 0 means that there is no node.
    let labelSetOfNode: UnsafePointer<UInt16>
    private let labelSets: [[TokenID]]

    init(_ file: SegmentFile) throws(GraphError) {
        self.file = file
        guard file.kind == .nodes else { throw GraphError(.corrupt, "\(file.path): not a segment of nodes") }
        slotCount = file.slotCount
        labelSetOfNode = try file.pointer(Tag.labelSetOfNode, width: 2, count: slotCount)
            .assumingMemoryBound(to: UInt16.self)
        let only: [TokenID?]
        do {
            var reader = ByteReader(try file.verifiedBytes(Tag.types))
            only = [try reader.readBool() ? try reader.read() : nil, try reader.readBool() ? try reader.read() : nil]
            reader = ByteReader(try file.verifiedBytes(Tag.labelSets))
            var sets: [[TokenID]] = []
            for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) {
                var set: [TokenID] = []
                for _ in 0..<(try reader.readCount(minimumByteCountOfElement: 4)) { set.append(try reader.read()) }
                sets.append(set)
            }
            labelSets = sets
        } catch let error as GraphError {
            throw error
        } catch {
            throw GraphError(.corrupt, "\(file.path): description of the segment: \(error)")
        }
        outgoing = try Adjacency(file, isIncoming: false, onlyType: only[0])
        incoming = try Adjacency(file, isIncoming: true, onlyType: only[1])
        columns = try ColumnSet(file)
    }

    /// Compares the whole segment with its checksums. All ids in it must be below `nodeLimit`, which is one more than
    /// the highest node id of the store.
    func verify(nodeLimit: UInt64) throws(GraphError) {
        try file.verify {
            (0..<slotCount).allSatisfy { Int(labelSetOfNode[$0]) <= labelSets.count }
                && outgoing.isValid(nodeLimit: nodeLimit) && incoming.isValid(nodeLimit: nodeLimit) && columns.isValid
        }
    }

    func labels(_ slot: Int) -> [TokenID] {
        let index = Int(labelSetOfNode[slot])
        return index > 0 ? labelSets[index - 1] : []
    }

    func hasLabel(_ label: TokenID, _ slot: Int) -> Bool {
        labelSet(labelSetOfNode[slot], contains: label)
    }

    func labelSet(_ number: UInt16, contains label: TokenID) -> Bool {
        number > 0 && labelSets[Int(number) - 1].contains(label)
    }

    /// Counts the nodes that have a label, or all of them.
    ///
    /// - Parameter ids: the first one is that of a slot.
    func count(_ ids: Range<UInt64>, label: TokenID?, _ counter: inout KindCounter) {
        guard let isWanted = Selection(self, label)?.isWanted else { return }
        var slot = Int(ids.lowerBound - file.firstID)
        let end = min(slotCount, Int(ids.upperBound - file.firstID))
        while slot < end {
            let numbers = UnsafeBufferPointer(start: labelSetOfNode + slot, count: min(256, end - slot))
            let (id, only) = (file.firstID + UInt64(slot), numbers[0])
            if numbers.reduce(0, { $0 | ($1 ^ only) }) == 0 {
                if isWanted[Int(only)] { counter.add(UInt32(only), from: id, count: numbers.count) }
            } else {
                for (place, number) in numbers.enumerated() where isWanted[Int(number)] {
                    counter.add(UInt32(number), from: id &+ UInt64(place), count: 1)
                }
            }
            slot += numbers.count
        }
    }

    /// The nodes of a segment that have a label, or all of them.
    struct Selection {
        private let segment: NodeSegment
        /// For each label set number whether its nodes are wanted.
        fileprivate let isWanted: [Bool]

        /// nil when the segment has no such node.
        init?(_ segment: NodeSegment, _ label: TokenID?) {
            if let label, !segment.labelSets.contains(where: { $0.contains(label) }) { return nil }
            self.segment = segment
            isWanted = (0...segment.labelSets.count).map { number in
                number > 0 && label.map(segment.labelSets[number - 1].contains) ?? true
            }
        }

        /// A bit for each wanted node, at its id modulo 64.
        ///
        /// - Parameter ids: within the segment's range, and within 64 ids that share their higher bits.
        func bits(_ ids: Range<UInt64>) -> UInt64 {
            let first = Int(ids.lowerBound - segment.file.firstID)
            guard first < segment.slotCount else { return 0 }
            let numbers = UnsafeBufferPointer(
                start: segment.labelSetOfNode + first, count: min(ids.count, segment.slotCount - first))
            if numbers.count == 64, numbers.reduce(0, { $0 | ($1 ^ numbers[0]) }) == 0 {
                return isWanted[Int(numbers[0])] ? .max : 0
            }
            var bits: UInt64 = 0
            for number in numbers.reversed() { bits = bits << 1 | (isWanted[Int(number)] ? 1 : 0) }
            return bits &<< ids.lowerBound
        }
    }
}

/// Builds a segment of nodes, slot by slot in ascending order. Slots behind the last node are not stored.
struct NodeSegmentBuilder {
    private let firstID: UInt64
    private var labelSetOfNode: [UInt16] = []
    private var labelSets: [[TokenID]] = []
    private var labelSetNumbers: [[TokenID]: UInt16] = [:]
    /// The relationships of the nodes added so far. The caller adds them here, and then calls ``endNode()``.
    var outgoing: AdjacencyBuilder
    var incoming: AdjacencyBuilder
    var columns: ColumnSetBuilder
    /// The most ids that a segment may have, as a power of two. There can be as many label sets as nodes, and their
    /// numbers have 16 bits.
    static let rangeBitsMaximum: UInt8 = 15

    init(firstID: UInt64, expectedCount: Int) {
        self.firstID = firstID
        columns = ColumnSetBuilder(expectedCount: expectedCount)
        labelSetOfNode.reserveCapacity(expectedCount)
        outgoing = AdjacencyBuilder(slotCount: expectedCount)
        incoming = AdjacencyBuilder(slotCount: expectedCount)
    }

    /// The number of slots so far.
    var slotCount: Int { labelSetOfNode.count }

    mutating func addAbsent() {
        labelSetOfNode.append(0)
        endNode()
    }

    /// Ends a node, after its relationships in both directions have been added.
    mutating func endNode() {
        outgoing.endNode()
        incoming.endNode()
    }

    /// Adds a node with its labels and properties in the next slot. Its relationships must follow.
    mutating func addEntity(labels: [TokenID], properties: [Property]) {
        columns.add(slot: labelSetOfNode.count, properties)
        if let last = labelSetOfNode.last, last > 0, labelSets[Int(last) - 1] == labels {
            labelSetOfNode.append(last)
        } else if let number = labelSetNumbers[labels] {
            labelSetOfNode.append(number)
        } else {
            labelSets.append(labels)
            let number = UInt16(labelSets.count)
            labelSetNumbers[labels] = number
            labelSetOfNode.append(number)
        }
    }

    /// The bytes of the segment's file.
    consuming func finish(transactionID: TransactionID) -> [UInt8] {
        var assembler = SegmentAssembler(
            kind: .nodes, firstID: firstID, slotCount: labelSetOfNode.count, transactionID: transactionID)
        var types = ByteWriter()
        for only in [outgoing.onlyType, incoming.onlyType] {
            types.write(only != nil)
            if let only { types.write(only) }
        }
        assembler.add(NodeSegment.Tag.types, types.bytes)
        var sets = ByteWriter()
        sets.write(UInt32(labelSets.count))
        for set in labelSets {
            sets.write(UInt32(set.count))
            set.forEach { sets.write($0) }
        }
        assembler.add(NodeSegment.Tag.labelSets, sets.bytes)
        columns.finish(into: &assembler)
        assembler.add(NodeSegment.Tag.labelSetOfNode, width: 2, labelSetOfNode.withUnsafeBytes(Array.init))
        outgoing.finish(into: &assembler, isIncoming: false)
        incoming.finish(into: &assembler, isIncoming: true)
        return assembler.assemble()
    }
}
