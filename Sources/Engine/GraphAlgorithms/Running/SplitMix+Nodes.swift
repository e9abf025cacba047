internal import GraphModel

extension SplitMix {
    /// One of many generators with the same seed, such as that of a node.
    init(seed: UInt64, stream: UInt64) {
        var mixer = SplitMix(seed: stream)
        self.init(seed: seed ^ mixer.next())
    }

    /// Fisher and Yates.
    mutating func shuffle(_ places: Range<Int>, of nodes: Buffer<NodeIndex>) {
        for place in places.dropFirst() {
            let other = places.lowerBound + number(below: place - places.lowerBound + 1)
            let node = nodes[place]
            nodes[place] = nodes[other]
            nodes[other] = node
        }
    }
}
