/// Turns strings into terms. It reuses its memory, so one thread at a time may use it.
protocol Analysis: AnyObject {
    /// Calls `body` with each term as UTF-8, and with its position. A stop word leaves a gap.
    func forEachTerm(in string: String, position: inout Int, _ body: ([UInt8], Int) -> Void)
    /// For patterns and bounds, which are neither split nor stemmed.
    func normalized(_ string: String) -> String
    /// Whether a text that is cut after a space or a line feed gives the same terms.
    var restartsAfterBlanks: Bool { get }
    /// Whether its terms depend on the system's Snowball.
    var usesSnowball: Bool { get }
    /// Whether its terms depend on the system's utf8proc.
    var usesNormalForms: Bool { get }
}
