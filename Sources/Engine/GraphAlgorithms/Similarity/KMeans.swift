package import GraphModel

/// Divides points into clusters around centroids (Lloyd, 1982).
///
/// 1. The first centroids are given, or are random points. With `spreadsCentroids`, a point is drawn by the square of its distance
///    to those before (k-means++; Arthur and Vassilvitskii, 2007).
/// 2. Each point joins the nearest centroid, and each centroid moves to the mean of its points.
/// 3. Step 2 is repeated until few points change their cluster.
///
/// Neither half of step 2 raises the sum of the squared distances. Of several attempts, that with the least mean distance is kept.
package struct KMeans: Sendable {
    package struct Outcome: Sendable {
        package let clusters: Buffer<NodeIndex>
        package let centroids: Lists<Double>
        /// Of each point to its centroid.
        package let distances: Buffer<Double>

        package var meanDistance: Double { distances.reduce(0, +) / Double(max(1, distances.count)) }
    }

    /// There are no more clusters than points.
    package var clusterCount: Int = 10
    package var iterationCountMaximum: Int = 10
    /// The share of the points that an iteration may move and yet be the last.
    package var deltaThreshold: Double = 0.05
    package var attemptCount: Int = 1
    package var spreadsCentroids: Bool = false
    /// One for each cluster, or none.
    package var firstCentroids: [[Double]] = []
    package var seed: UInt64 = 0

    package init() {}

    package func run(on points: Lists<Double>, _ job: Job) throws(GraphError) -> Outcome {
        try check(points)
        let passCount = multiplySaturating(attemptCount, iterationCountMaximum)
        try job.begin("K-means", stepCount: multiplySaturating(points.count, passCount))
        var random = SplitMix(seed: seed)
        var best = try attempt(points, &random, job)
        // Given centroids lead to the same result each time.
        for _ in 1..<(firstCentroids.isEmpty ? attemptCount : 1) {
            let outcome = try attempt(points, &random, job)
            if outcome.meanDistance < best.meanDistance { best = outcome }
        }
        return best
    }

    private func check(_ points: Lists<Double>) throws(GraphError) {
        try require(clusterCount, in: 1..., "k", is: "at least 1")
        try require(iterationCountMaximum, in: 1..., "maxIterations", is: "at least 1")
        try require(deltaThreshold, in: 0...1, "deltaThreshold", is: "from 0 to 1")
        try require(attemptCount, in: 1..., "numberOfRestarts", is: "at least 1")
        let dimension = points.count == 0 ? 0 : points[0].count
        guard (0..<points.count).allSatisfy({ points[$0].count == dimension }), points.elements.allSatisfy(\.isFinite)
        else { throw GraphError(.argumentError, "each node needs as many finite numbers in nodeProperty") }
        if firstCentroids.isEmpty || points.count == 0 { return }
        try require(
            clusterCount, in: ...points.count, "k", is: "at most the \(points.count) nodes, beside seedCentroids")
        let fit = firstCentroids.allSatisfy { $0.count == dimension && $0.allSatisfy(\.isFinite) }
        guard fit, firstCentroids.count == clusterCount else {
            throw GraphError(
                .argumentError,
                "seedCentroids must have \(clusterCount) lists, as k says, of \(dimension) finite numbers")
        }
    }

    private func attempt(_ points: Lists<Double>, _ random: inout SplitMix, _ job: Job) throws(GraphError) -> Outcome {
        let centroids = try chooseCentroids(among: points, &random, job)
        let clusters = try job.buffer(repeating: NodeIndex.none, count: points.count)
        for _ in 0..<iterationCountMaximum {
            let movedCount = try Self.assign(points, to: centroids, clusters, job)
            try Self.move(centroids, toMeansOf: points, clusters, job)
            if Double(movedCount) <= deltaThreshold * Double(points.count) { break }
        }
        let distances = try job.buffer(count: points.count) {
            ListSimilarity.distance(points[$0], centroids[Int(clusters[$0])])
        }
        return Outcome(clusters: clusters, centroids: centroids, distances: distances)
    }

    private func chooseCentroids(among points: Lists<Double>, _ random: inout SplitMix, _ job: Job) throws(GraphError)
        -> Lists<Double>
    {
        let count = min(clusterCount, points.count)
        let dimension = count == 0 ? 0 : points[0].count
        let starts = try job.buffer(count: count + 1) { $0 * dimension }
        guard firstCentroids.isEmpty else {
            let given = try job.buffer(count: count * dimension) { firstCentroids[$0 / dimension][$0 % dimension] }
            return Lists(starts: starts, elements: given)
        }
        let chosen = try job.buffer(count: points.count) { NodeIndex($0) }
        random.shuffle(chosen.indices, of: chosen)
        if spreadsCentroids { try Self.spread(chosen.cut(to: count), over: points, &random, job) }
        let elements = try job.buffer(count: count * dimension) { points[Int(chosen[$0 / dimension])][$0 % dimension] }
        return Lists(starts: starts, elements: elements)
    }

    /// Draws all but the first anew. One stays as it is where every point lies on an earlier one.
    private static func spread(
        _ chosen: Buffer<NodeIndex>, over points: Lists<Double>, _ random: inout SplitMix, _ job: Job
    )
        throws(GraphError)
    {
        let squares = try job.buffer(repeating: Double.infinity, count: points.count)
        for place in chosen.indices.dropFirst() {
            let last = Int(chosen[place - 1])
            try job.forEachChunk(of: points.count) { nodes, _ in
                for node in nodes {
                    let distance = ListSimilarity.distance(points[node], points[last])
                    squares[node] = min(squares[node], distance * distance)
                }
            }
            var rest = random.fraction() * squares.reduce(0, +)
            for node in squares.indices where rest >= 0 {
                rest -= squares[node]
                if rest < 0 { chosen[place] = NodeIndex(node) }
            }
        }
    }

    /// Returns how many points have changed their cluster.
    private static func assign(
        _ points: Lists<Double>, to centroids: Lists<Double>, _ clusters: Buffer<NodeIndex>, _ job: Job
    )
        throws(GraphError) -> Int
    {
        let movedCounts = try job.buffer(repeating: 0, count: job.concurrency)
        try job.forEachChunk(of: points.count, size: job.chunkSize / max(1, centroids.count) + 1) { nodes, worker in
            var movedCount = 0
            for node in nodes {
                var nearest = (cluster: NodeIndex(0), distance: Double.infinity)
                for cluster in 0..<centroids.count {
                    let distance = ListSimilarity.distance(points[node], centroids[cluster])
                    if distance < nearest.distance { nearest = (NodeIndex(cluster), distance) }
                }
                if exchange(&clusters[node], with: nearest.cluster) != nearest.cluster { movedCount += 1 }
            }
            movedCounts[worker] += movedCount
        }
        return movedCounts.reduce(0, +)
    }

    /// A centroid without points stays.
    private static func move(
        _ centroids: Lists<Double>, toMeansOf points: Lists<Double>, _ clusters: Buffer<NodeIndex>, _ job: Job
    )
        throws(GraphError)
    {
        let sizes = try job.buffer(repeating: 0, count: centroids.count)
        for cluster in clusters { sizes[cluster] += 1 }
        func centroid(_ cluster: Int) -> UnsafeMutableBufferPointer<Double> {
            centroids.elements.stretch(centroids.starts[cluster]..<centroids.starts[cluster + 1])
        }
        for cluster in sizes.indices where sizes[cluster] > 0 { centroid(cluster).update(repeating: 0) }
        for (node, cluster) in clusters.enumerated() {
            let mean = centroid(Int(cluster))
            let size = Double(sizes[cluster])
            for (place, number) in points[node].enumerated() { mean[place] += number / size }
        }
    }
}

extension KMeans.Outcome {
    /// For each point, from -1 to 1, how much nearer it is to its cluster than to the next (Rousseeuw, 1987). That takes all
    /// pairs of points. It is 0 for a point that is alone, and where there is one cluster.
    package func silhouettes(of points: Lists<Double>, _ job: Job) throws(GraphError) -> Buffer<Double> {
        try job.begin("Silhouettes", stepCount: points.count)
        let sizes = try job.buffer(repeating: 0.0, count: centroids.count)
        for cluster in clusters { sizes[cluster] += 1 }
        let scratch = try job.forEachWorker { () throws(GraphError) in
            try job.buffer(repeating: 0.0, count: sizes.count)
        }
        let silhouettes: Buffer<Double> = try job.buffer(uninitializedCount: points.count)
        try job.forEachChunk(of: points.count, size: job.chunkSize / 512 + 1) { [clusters] nodes, worker in
            let sums = scratch[worker]
            for node in nodes {
                sums.fill(with: 0)
                for other in clusters.indices {
                    sums[clusters[other]] += ListSimilarity.distance(points[node], points[other])
                }
                let own = Int(clusters[node])
                let within = sums[own] / (sizes[own] - 1)
                var toNext = Double.infinity
                for cluster in sums.indices where cluster != own && sizes[cluster] > 0 {
                    toNext = min(toNext, sums[cluster] / sizes[cluster])
                }
                let silhouette = (toNext - within) / max(toNext, within)
                silhouettes[node] = silhouette.isNaN ? 0 : silhouette
            }
        }
        return silhouettes
    }
}
