internal import CMartlet

/// Best-first search in an HNSW graph. It keeps its memory from one search to the next.
final class BeamSearch {
    private let graph: HNSWGraph
    private let rows: Matrix
    /// A bit for each vector, and the vectors whose bits are set.
    private let visited: Buffer<UInt64>
    private let trail = Buffer<UInt32>(capacity: 2048)
    /// Inverted, so that the nearest is on top.
    private let frontier = Buffer<Neighbour>(capacity: 512)
    private let batch: Buffer<UInt32>
    /// After a search, the nearest first.
    let results = Buffer<Neighbour>(capacity: 128)

    init(_ graph: HNSWGraph, _ rows: Matrix) {
        (self.graph, self.rows) = (graph, rows)
        visited = Buffer(repeating: 0, count: graph.count >> 6 + 1)
        batch = Buffer(repeating: 0, count: 4 * graph.degree)
    }

    /// A vector near the query from which to search a level.
    func descend(_ query: UnsafeRawPointer, from entry: UInt32, to level: Int, width: Int = 1) -> Neighbour {
        var nearest = Neighbour(entry, distance: rows.distance(query, entry))
        for upper in stride(from: graph.topLevel(entry), to: level, by: -1) {
            search(query, from: nearest, level: upper, width: width) { _ in true }
            nearest = results[0]
        }
        return nearest
    }

    /// Finds up to `width` vectors that are accepted. It also passes through the others.
    ///
    /// - Returns: false when it has given up after `visitLimit` vectors.
    @inline(__always) @discardableResult
    func search(
        _ query: UnsafeRawPointer, from start: Neighbour, level: Int, width: Int, visitLimit: Int = .max,
        accepts: (UInt32) -> Bool
    ) -> Bool {
        let (marks, ordinals, distances) = (visited.start, batch.start, batch.start + 2 * graph.degree)
        let (graph, rows, trail, frontier, results) = (graph, rows, trail, frontier, results)
        for ordinal in trail.all { marks[Int(ordinal >> 6)] = 0 }
        (trail.count, frontier.count, results.count) = (0, 0, 0)
        marks[Int(start.ordinal >> 6)] = 1 &<< start.ordinal
        (ordinals[0], distances[0]) = (start.ordinal, start.distance)
        var (count, bound) = (1, UInt32.max)
        while trail.count < visitLimit {
            for index in 0..<count {
                trail.append(ordinals[index])
                guard distances[index] < bound || bound == .max else { continue }
                let found = Neighbour(ordinals[index], distance: distances[index])
                frontier.push(~found)
                martlet_prefetch(graph.links(found.ordinal, 0).baseAddress)
                guard accepts(found.ordinal) else { continue }
                if results.count < width { results.push(found) } else { results.replaceTop(found) }
                if results.count == width { bound = results[0].distance }
            }
            guard frontier.count > 0, case let next = ~frontier.pop(), next.distance <= bound else {
                results.sortHeap()
                return true
            }
            count = 0
            for link in graph.links(next.ordinal, level) {
                if link == HNSWGraph.noLink { break }
                let word = marks[Int(link >> 6)]
                ordinals[count] = link
                count &+= Int(~word &>> link & 1)
                marks[Int(link >> 6)] = word | 1 &<< link
            }
            rows.distances(query, ordinals, count: count, into: distances)
        }
        for index in 0..<count { trail.append(ordinals[index]) }
        return false
    }
}

// A binary max-heap.
extension Buffer<UInt64> {
    @inline(__always)
    fileprivate func push(_ element: UInt64) {
        append(element)
        let heap = start
        var place = count &- 1
        while place > 0, case let parent = (place &- 1) >> 1, heap[parent] < element {
            (heap[place], place) = (heap[parent], parent)
        }
        heap[place] = element
    }

    @inline(__always)
    fileprivate func replaceTop(_ element: UInt64) {
        let (heap, last) = (start, count &- 1)
        var place = 0
        while case let left = 2 &* place &+ 1, left <= last {
            let child = left &+ (heap[min(left &+ 1, last)] > heap[left] ? 1 : 0)
            if heap[child] <= element { break }
            (heap[place], place) = (heap[child], child)
        }
        heap[place] = element
    }

    @inline(__always)
    fileprivate func pop() -> UInt64 {
        let top = start[0]
        count &-= 1
        replaceTop(start[count])
        return top
    }

    fileprivate func sortHeap() {
        let total = count
        for place in (0..<total).reversed() { start[place] = pop() }
        count = total
    }
}
