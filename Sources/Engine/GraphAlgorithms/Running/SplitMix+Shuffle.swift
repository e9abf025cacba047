internal import GraphModel

extension SplitMix {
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
