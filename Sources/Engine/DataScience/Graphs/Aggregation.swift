internal import GraphAlgorithms
internal import GraphModel

/// What becomes of parallel relationships, and of one of their properties.
enum Aggregation: String, CaseIterable, Sendable {
    case `default` = "DEFAULT"
    case none = "NONE"
    case single = "SINGLE"
    case sum = "SUM"
    case min = "MIN"
    case max = "MAX"
    case count = "COUNT"

    var merges: Bool { self != .default && self != .none }

    /// For no relationship at all.
    fileprivate var empty: Double { self == .sum || self == .count ? 0 : .nan }

    /// A missing value is passed over.
    fileprivate func combine(_ result: Double, _ value: Double) -> Double {
        if value.isNaN { return result }
        return switch self {
        case .default, .none, .single: result.isNaN ? value : result
        case .sum: result + value
        case .count: result + 1
        case .min: .minimum(result, value)
        case .max: .maximum(result, value)
        }
    }
}

extension RelationshipSet {
    /// One relationship for all that are parallel.
    ///
    /// 1. Sort them by source, by counting. An undirected one belongs to its lesser node.
    /// 2. Go through those of each source, and note for each target where its merged relationship is. A note from before that
    ///    source's first one is about another source.
    ///
    /// - Parameter aggregations: one for each property.
    func merged(by aggregations: [Aggregation], nodeCount: Int, _ job: Job) throws(GraphError) -> RelationshipSet {
        try job.begin("Merging parallel relationships", stepCount: 2 * count)
        let (sources, targets) = try lists(job)
        func ends(_ place: Int) -> (source: NodeIndex, target: NodeIndex) {
            isUndirected && targets[place] < sources[place]
                ? (targets[place], sources[place]) : (sources[place], targets[place])
        }
        let starts = try job.buffer(repeating: 0, count: nodeCount + 1)
        for place in sources.indices { starts[Int(ends(place).source) + 1] += 1 }
        for node in 0..<nodeCount { starts[node + 1] += starts[node] }
        let order: Buffer<Int> = try job.buffer(uninitializedCount: sources.count)
        for place in sources.indices {
            let source = ends(place).source
            order[starts[source]] = place
            starts[source] += 1
        }

        var mergedSources = try GrowingBuffer<NodeIndex>(job)
        var mergedTargets = try GrowingBuffer<NodeIndex>(job)
        let mergedPlaces: Buffer<Int> = try job.buffer(uninitializedCount: sources.count)
        let notes = try job.buffer(repeating: -1, count: nodeCount)
        var current = (source: NodeIndex.none, firstPlace: 0)
        for place in order {
            let (source, target) = ends(place)
            if source != current.source { current = (source, mergedSources.count) }
            if notes[target] < current.firstPlace {
                notes[target] = mergedSources.count
                try mergedSources.append(source)
                try mergedTargets.append(target)
            }
            mergedPlaces[place] = notes[target]
            try job.step()
        }

        var mergedProperties: [Property] = []
        for (property, aggregation) in zip(properties, aggregations) {
            let values = try job.buffer(repeating: aggregation.empty, count: mergedSources.count)
            for (place, merged) in mergedPlaces.enumerated() {
                values[merged] = aggregation.combine(values[merged], property.values[place])
            }
            mergedProperties.append(Property(name: property.name, values: values))
        }
        return RelationshipSet(
            ends: .lists(sources: try mergedSources.finished(), targets: try mergedTargets.finished()),
            properties: mergedProperties, isUndirected: isUndirected)
    }
}
