internal import CMartlet
internal import GraphModel

/// Gives a part its codes and its graph.
///
/// Equal vectors enter the graph once. Thousands of them, such as zeros for "no embedding yet", would be on every level, and
/// might be nearer to each cluster than the other clusters are. The heuristic would then drop all links between clusters in
/// favour of them. So only the representative of a group is inserted, and its copies hang on it in a chain on the lowest level.
/// A search that wants the representative follows the chain until it has enough, since all have the same distance.
final class HNSWBuilder {
    private let flat: VectorPart
    private let sections: [any Section]
    private let header: Buffer<UInt32>
    private let graph: HNSWGraph
    private let rows: Matrix
    private let equal: EqualVectors
    private let beam: BeamSearch
    private let width: Int
    private let candidates = Buffer<Neighbour>()
    private var entry: UInt32?

    init(_ flat: VectorPart, _ options: VectorOptions) {
        let degree = max(2, options.degree)
        let parameters = options.isQuantized ? ScalarQuantizer.train(flat) : Buffer()
        let stride = parameters.count == 0 ? 0 : ScalarQuantizer.codeByteCount(flat.dimensionCount)
        let (codes, upperStarts) = (Buffer<UInt8>(repeating: 0, count: flat.count * stride), Buffer<UInt32>([0]))
        let quantizer = ScalarQuantizer(parameters: parameters.elements())
        for (ordinal, id) in flat.ids.enumerated() {
            upperStarts.append(upperStarts[ordinal] + Self.topLevel(id, degree))
            if stride > 0 {
                quantizer.encode(
                    flat.floats[UInt32(ordinal)].assumingMemoryBound(to: Float.self),
                    into: codes.start + ordinal * stride)
            }
        }
        let links = Buffer(repeating: HNSWGraph.noLink, count: (2 * flat.count + Int(upperStarts[flat.count])) * degree)
        header = Buffer([UInt32(degree), 0, 0])
        sections = [flat.sections[0], flat.sections[1], parameters, codes, header, upperStarts, links]
        graph = HNSWGraph(header: header, upperStarts: upperStarts, links: links)
        rows = stride > 0 ? Matrix(codes, stride: stride, areCodes: true) : flat.floats
        equal = EqualVectors(rows, count: flat.count, topLevel: graph.topLevel)
        beam = BeamSearch(graph, rows)
        (self.flat, width) = (flat, max(degree, options.efConstruction))
    }

    /// SplitMix64's finalizer.
    private static func hash(_ id: UInt64) -> UInt64 {
        var bits = (id &+ 1) &* 0x9E37_79B9_7F4A_7C15
        bits = (bits ^ bits >> 30) &* 0xBF58_476D_1CE4_E5B9
        bits = (bits ^ bits >> 27) &* 0x94D0_49BB_1331_11EB
        return bits ^ bits >> 31
    }

    /// It follows from the id, so a vector keeps its levels in every merge.
    private static func topLevel(_ id: UInt64, _ degree: Int) -> UInt32 {
        var (level, share) = (UInt32(0), UInt64.max / UInt64(degree))
        while hash(id) < share { (level, share) = (level + 1, share / UInt64(degree)) }
        return level
    }

    func build(reusing parts: [LivePart], _ progress: (Double) throws(GraphError) -> Void) throws(GraphError)
        -> VectorPart
    {
        let largest = parts.filter { ($0.part as? VectorPart)?.dimensionCount == flat.dimensionCount }.max {
            $0.count < $1.count
        }
        let linked = largest.map(inherit) ?? Bitset()
        // Input that is sorted by topic would give a badly connected graph. This order is random, with the upper levels first.
        let pending = (0..<flat.count).lazy.filter { [equal] in !linked.contains($0) && !equal.isCopy(UInt32($0)) }
            .map { [flat] in Self.hash(flat.ids[$0]) & ~0xFFFF_FFFF | UInt64($0) }.sorted()
        for (index, next) in pending.enumerated() {
            if index % 64 == 0 { try progress(Double(index) / Double(pending.count)) }
            insert(next.ordinal)
        }
        equal.groups.forEach(chain)
        invariant(entry.map(equal.isCopy) != true, "a copy has no links by which a search could leave its group")
        header[1] = entry ?? 0
        return VectorPart(sections)
    }

    /// Copies the links of an older graph, unless it has lost too many vectors. Returns those that need no new links.
    private func inherit(_ old: LivePart) -> Bitset {
        guard let source = (old.part as? VectorPart)?.graph, source.degree == graph.degree else { return Bitset() }
        let moved = old.part.ids.enumerated().map {
            old.deleted.contains($0) ? nil : flat.ordinal(of: $1).map(UInt32.init)
        }
        let removedCount = source.removedCount + moved.count { $0 == nil }
        guard removedCount * 6 <= source.count else { return Bitset() }
        header[2] = UInt32(removedCount)
        var linked = Bitset()
        // Chains are made anew, so they count neither as kept nor as lost links.
        func isCopy(_ from: UInt32) -> Bool { moved[Int(from)].map(equal.isCopy) ?? false }
        for case (let from, let to?) in zip(UInt32(0)..., moved)
        where source.topLevel(from) == graph.topLevel(to) && !isCopy(from) {
            var isWellLinked = true
            for level in 0...graph.topLevel(to) {
                let before = source.links(from, level).prefix { $0 != HNSWGraph.noLink }.filter { !isCopy($0) }
                let survivors = before.lazy.compactMap { moved[Int($0)] }
                let kept = links(to, level).update(from: survivors.filter { [graph] in graph.topLevel($0) >= level })
                    .index
                // One that was a copy until now has only the link of its chain.
                if kept * 4 < before.count * 3 || level == 0 && kept <= 1 { isWellLinked = false }
            }
            guard isWellLinked else { continue }
            linked.insert(Int(to))
            offerAsEntry(to)
        }
        return linked
    }

    /// Links each member of a group to the next. Where the list of the representative is full, its last link gives way.
    private func chain(_ group: [UInt32]) {
        for (member, next) in zip(group, group.dropFirst()) {
            let slots = links(member, 0)
            slots[slots.firstIndex(of: HNSWGraph.noLink) ?? slots.count - 1] = next
        }
    }

    private func links(_ ordinal: UInt32, _ level: Int) -> UnsafeMutableBufferPointer<UInt32> {
        .init(mutating: graph.links(ordinal, level))
    }

    private func offerAsEntry(_ ordinal: UInt32) {
        if graph.topLevel(ordinal) > entry.map(graph.topLevel) ?? -1 { entry = ordinal }
    }

    private func insert(_ new: UInt32) {
        defer { offerAsEntry(new) }
        guard let entry else { return }
        let top = min(graph.topLevel(new), graph.topLevel(entry))
        var nearest = beam.descend(rows[new], from: entry, to: top, width: 4)
        for level in (0...top).reversed() {
            beam.search(rows[new], from: nearest, level: level, width: width) { $0 != new }
            nearest = beam.results.all.first ?? nearest
            for neighbour in diverse(beam.results.all, limit: graph.degree) {
                link(new, to: neighbour.ordinal, level)
                link(neighbour.ordinal, to: new, level)
            }
        }
    }

    private func link(_ from: UInt32, to: UInt32, _ level: Int) {
        let slots = links(from, level)
        if let free = slots.firstIndex(where: { $0 == HNSWGraph.noLink || $0 == to }) { return slots[free] = to }
        for other in slots { martlet_prefetch(rows[other]) }
        candidates.count = 0
        candidates.append(Neighbour(to, distance: rows.distance(rows[from], to)))
        for other in slots { candidates.append(Neighbour(other, distance: rows.distance(rows[from], other))) }
        var sorted = candidates.all
        sorted.sort()
        slots.update(repeating: HNSWGraph.noLink)
        for (slot, kept) in diverse(sorted, limit: slots.count).enumerated() { slots[slot] = kept.ordinal }
    }

    /// The paper's heuristic: it drops a candidate that is nearer to a chosen one than to the vector itself.
    private func diverse(_ sorted: UnsafeMutableBufferPointer<Neighbour>, limit: Int) -> Slice<
        UnsafeMutableBufferPointer<Neighbour>
    > {
        var count = 0
        for candidate in sorted where count < limit {
            let row = rows[candidate.ordinal]
            if sorted[..<count].contains(where: { rows.distance(row, $0.ordinal) < candidate.distance }) { continue }
            (sorted[count], count) = (candidate, count + 1)
        }
        return sorted[..<count]
    }
}
