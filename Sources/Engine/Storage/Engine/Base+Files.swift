internal import FileSystem
internal import GraphModel

extension Base {
    /// Maps every segment of a manifest. Segments that `previous` has mapped are shared with it.
    static func open(
        _ manifest: Manifest, directory: String, _ fileSystem: any FileSystem, damage: StoreDamage,
        memory: MemoryBudget, reusing previous: Base? = nil
    ) throws(GraphError) -> Base {
        func open<S: Segment>(_ references: [Manifest.SegmentReference], bits: UInt8, idEnd: UInt64, known: [S?])
            throws(GraphError) -> [S?]
        {
            var segments: [S?] = []
            for reference in references {
                guard reference.range <= min(idEnd >> bits, 1 << 24 - 1), case let range = Int(reference.range),
                    range >= segments.count - 1
                else {
                    throw GraphError(
                        .corrupt, "\(directory)/\(Manifest.fileName): segment \(reference.name) is out of order")
                }
                while segments.count <= range { segments.append(nil) }
                if range < known.count, let same = known[range]?.layers.first(where: { $0.file.name == reference.name })
                {
                    segments[range] = same
                    continue
                }
                let file = try SegmentFile(directory: directory, name: reference.name, fileSystem)
                guard file.byteCount == reference.byteCount, file.slotCount <= 1 << Int(bits),
                    file.firstID == reference.range << bits
                else {
                    throw GraphError(.corrupt, "\(file.path): is not the segment that the manifest means")
                }
                segments[range] = try S(file, below: segments[range], damage: damage, memory: memory)
            }
            return segments
        }
        return Base(
            manifest: manifest,
            nodeSegments: try open(
                manifest.nodeSegments, bits: manifest.nodeRangeBits, idEnd: manifest.nextNodeID,
                known: previous?.nodeSegments ?? []),
            relationshipSegments: try open(
                manifest.relationshipSegments, bits: manifest.relationshipRangeBits, idEnd: manifest.nextRelationshipID,
                known: previous?.relationshipSegments ?? []),
            indexRuns: try openIndexRuns(manifest, directory: directory, fileSystem, damage: damage, reusing: previous),
            searchRuns: try SearchRun.open(manifest, directory: directory, fileSystem, reusing: previous),
            damage: damage, memory: memory)
    }

    private var layers: [any Segment] {
        let nodes: [NodeSegment] = nodeSegments.flatMap { $0?.layers ?? [] }
        let relationships: [RelationshipSegment] = relationshipSegments.flatMap { $0?.layers ?? [] }
        return nodes + relationships
    }

    var files: [SegmentFile] { layers.map(\.file) + indexFiles }

    /// The files that may have entries for an index.
    func files(for rule: SchemaRule) -> [SegmentFile] {
        let segments: [any Segment] =
            switch rule.entity {
            case .node: nodeSegments.compactMap(\.self).filter { NodeSegment.Selection($0, rule.token) != nil }
            case .relationship:
                manifest.counts.relationships(type: rule.token) == 0 ? [] : relationshipSegments.compactMap(\.self)
            }
        return segments.flatMap(\.files)
    }

    /// Compares every file with its checksums, whether it was verified before or not, and calls `onProblem` for each fault.
    func verifyAll(_ onProblem: (GraphError) -> Void) {
        for segment in layers {
            do throws(GraphError) { try segment.verify(.whole, nodeLimit: manifest.nextNodeID) } catch {
                onProblem(error)
            }
        }
        for run in indexRuns.values.sorted(by: { $0.rule < $1.rule }) { run.verifyAll(onProblem) }
        for file in searchFiles { do throws(GraphError) { try file.verify() } catch { onProblem(error) } }
    }

    /// Compares all files but some with their checksums. Throws the first fault.
    func verifyNew(except known: Set<String>) throws(GraphError) {
        func isNew(_ file: SegmentFile) -> Bool { !known.contains(file.name) }
        for segment in layers where isNew(segment.file) { try segment.verify(.whole, nodeLimit: manifest.nextNodeID) }
        for run in indexRuns.values.sorted(by: { $0.rule < $1.rule }) { try run.verify(where: isNew) }
        for search in searchFiles where isNew(search.file) { try search.verify() }
    }

    /// Verifies a single file that is no delta, before a base is opened.
    static func verify(_ file: SegmentFile, of manifest: Manifest) throws(GraphError) {
        if file.kind == .search { return try file.verifyBytes() }
        if file.kind == .index { return try IndexChunk(file).verify(file) }
        let segment: any Segment =
            file.kind == .nodes
            ? try NodeSegment(file, below: nil, damage: StoreDamage(), memory: MemoryBudget())
            : try RelationshipSegment(file, below: nil, damage: StoreDamage(), memory: MemoryBudget())
        try segment.verify(.whole, nodeLimit: manifest.nextNodeID)
    }
}
