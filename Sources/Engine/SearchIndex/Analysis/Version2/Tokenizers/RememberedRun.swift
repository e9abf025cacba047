/// The last run of like characters that a scanner has measured.
///
/// A scanner that finds no token moves on by one character, and without this would measure the rest of the run again.
struct RememberedRun {
    private var run = 0..<0

    /// The first index from `start` on that is not a member, or `count`. Each call must test for the same members.
    mutating func end(from start: Int, count: Int, isMember: (Int) -> Bool) -> Int {
        if run.contains(start) { return run.upperBound }
        var end = start
        while end < count, isMember(end) { end += 1 }
        run = start..<end
        return end
    }
}
