internal import FileSystem
internal import GraphModel

/// Builds a segment of nodes, slot by slot in ascending order. Slots behind the last node are not stored.
struct NodeSegmentBuilder {
    private let firstID: UInt64
    private let target: SegmentTarget
    private var labelSets = LabelSetBuilder()
    /// The relationships of the nodes added so far. The caller adds them here, and then calls ``endNode()``.
    var outgoing: AdjacencyBuilder
    var incoming: AdjacencyBuilder
    var columns: ColumnSetBuilder
    /// The most ids that a segment may have, as a power of two. There can be as many label sets as nodes, and their
    /// numbers have 16 bits.
    static let rangeBitsMaximum: UInt8 = 15

    init(firstID: UInt64, expectedCount: Int, for target: SegmentTarget) {
        self.firstID = firstID
        self.target = target
        columns = ColumnSetBuilder(expectedCount: expectedCount, for: target)
        outgoing = AdjacencyBuilder(slotCount: expectedCount)
        incoming = AdjacencyBuilder(slotCount: expectedCount)
    }

    /// The number of slots so far.
    var slotCount: Int { labelSets.slotCount }

    mutating func addAbsent() {
        labelSets.add(nil)
        endNode()
    }

    /// Ends a node, after its relationships in both directions have been added.
    mutating func endNode() {
        outgoing.endNode()
        incoming.endNode()
    }

    /// Adds a node with its labels and properties in the next slot. Its relationships must follow.
    mutating func addEntity(labels: [TokenID], properties: [Property]) {
        columns.add(slot: labelSets.slotCount, properties)
        labelSets.add(labels)
    }

    /// Writes and syncs the segment's file.
    consuming func write(transactionID: TransactionID) throws(FileError) -> Manifest.SegmentReference {
        var assembler = SegmentAssembler(
            kind: .nodes, firstID: firstID, slotCount: labelSets.slotCount, transactionID: transactionID)
        assembler.add(onlyTypes: [outgoing.onlyType, incoming.onlyType])
        labelSets.addSets(to: &assembler)
        try columns.finish(into: &assembler)
        labelSets.addSlots(to: &assembler)
        try outgoing.finish(into: &assembler, isIncoming: false)
        try incoming.finish(into: &assembler, isIncoming: true)
        return try target.write(assembler)
    }
}

/// Collects the labels of a range's nodes, slot by slot.
struct LabelSetBuilder {
    private var numberOfSlot: [UInt16] = []
    private var sets: [[TokenID]] = []
    private var numbers: [[TokenID]: UInt16] = [:]

    var slotCount: Int { numberOfSlot.count }

    /// - Parameter labels: nil for a slot without a node.
    mutating func add(_ labels: [TokenID]?) {
        guard let labels else { return numberOfSlot.append(0) }
        if let last = numberOfSlot.last, last > 0, sets[Int(last) - 1] == labels { return numberOfSlot.append(last) }
        if let number = numbers[labels] { return numberOfSlot.append(number) }
        sets.append(labels)
        numbers[labels] = UInt16(sets.count)
        numberOfSlot.append(UInt16(sets.count))
    }

    /// Gives the next slot the labels of the one before.
    mutating func repeatLast() { numberOfSlot.append(numberOfSlot.last ?? 0) }

    func addSets(to assembler: inout SegmentAssembler) {
        var writer = ByteWriter()
        writer.write(UInt32(sets.count))
        for set in sets {
            writer.write(UInt32(set.count))
            for label in set { writer.write(label) }
        }
        assembler.add(NodeSegment.Tag.labelSets, writer.bytes)
    }

    func addSlots(to assembler: inout SegmentAssembler) {
        assembler.add(NodeSegment.Tag.labelSetOfNode, width: 2, numberOfSlot.withUnsafeBytes(Array.init))
    }
}

extension SegmentAssembler {
    /// Adds the section that tells, for each direction, whether all relationships have one type.
    mutating func add(onlyTypes: [TokenID?]) {
        var writer = ByteWriter()
        for only in onlyTypes {
            writer.write(only != nil)
            if let only { writer.write(only) }
        }
        add(NodeSegment.Tag.types, writer.bytes)
    }
}
