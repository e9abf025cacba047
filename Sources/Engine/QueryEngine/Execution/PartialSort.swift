extension UnsafeMutableBufferPointer where Element: BitwiseCopyable {
    /// Brings the elements that belong at some places there, in order. All that belong before them end up before them.
    ///
    /// It is a quicksort that leaves out the parts without wanted places, so it finds a few elements in linear time. Its
    /// pivots are random, so no input makes it slow.
    ///
    /// - Parameters:
    ///   - isOver: called now and then. Once it returns true, the method returns and leaves the elements in any order.
    ///   - isBefore: no two elements may be equal by it.
    @inline(__always)
    func sort(_ wanted: Range<Int>, isOver: () -> Bool, by isBefore: (Element, Element) -> Bool) {
        var sortedCount = 1
        while sortedCount < count, isBefore(self[sortedCount - 1], self[sortedCount]) { sortedCount += 1 }
        if sortedCount >= count { return }
        var random = count > 1 << 10 ? UInt64.random(in: 0 ... .max) : 1
        var (parts, steps) = ([Range<Int>](), 0)
        var next: Range<Int>? = 0..<count
        while let part = next.take() ?? parts.popLast() {
            guard part.overlaps(wanted) else { continue }
            guard part.count > 12 else {
                insertEach(part, isBefore)
                continue
            }
            steps += part.count
            if steps > 1 << 16 {
                if isOver() { return }
                steps = 0
            }
            // The middle one of three.
            for place in part.prefix(3) {
                random = random &* 6_364_136_223_846_793_005 &+ 1
                swapAt(place, part.lowerBound + Int(random.multipliedFullWidth(by: UInt64(part.count)).high))
            }
            insertEach(part.prefix(3), isBefore)
            let middle = partition(part, around: part.lowerBound + 1, isBefore)
            parts.append(middle + 1..<part.upperBound)
            next = part.lowerBound..<middle
        }
    }

    @inline(__always)
    private func insertEach(_ part: Range<Int>, _ isBefore: (Element, Element) -> Bool) {
        for index in part.dropFirst() {
            let element = self[index]
            var place = index
            while place > part.lowerBound, isBefore(element, self[place &- 1]) {
                (self[place], place) = (self[place &- 1], place &- 1)
            }
            self[place] = element
        }
    }

    /// Returns the new place of the pivot. The loop has no branch that depends on the order.
    @inline(__always)
    private func partition(_ part: Range<Int>, around index: Int, _ isBefore: (Element, Element) -> Bool) -> Int {
        let (pivot, last) = (self[index], part.upperBound - 1)
        swapAt(index, last)
        var middle = part.lowerBound
        for place in part.lowerBound..<last {
            let element = self[place]
            (self[place], self[middle]) = (self[middle], element)
            middle &+= isBefore(element, pivot) ? 1 : 0
        }
        swapAt(middle, last)
        return middle
    }
}
