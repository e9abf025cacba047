/// How a number loses decimal digits. The names are those of Java, which Cypher and APOC use.
package enum RoundingMode: String, CaseIterable, Sendable {
    case up = "UP"
    case down = "DOWN"
    case ceiling = "CEILING"
    case floor = "FLOOR"
    case halfUp = "HALF_UP"
    case halfDown = "HALF_DOWN"
    case halfEven = "HALF_EVEN"

    /// The digits that are dropped, relative to one in the last place that is kept. They are not all zero.
    package enum Remainder: Sendable {
        case belowHalf
        case half
        case aboveHalf

        /// - Parameter hasMore: whether a digit other than zero follows the first.
        package init(firstDigit: Int, hasMore: Bool) {
            self = firstDigit < 5 ? .belowHalf : firstDigit == 5 && !hasMore ? .half : .aboveHalf
        }
    }

    /// Whether the magnitude of what is kept grows by one in its last place.
    package func roundsAway(_ remainder: Remainder, isNegative: Bool, isLastKeptOdd: Bool) -> Bool {
        switch self {
        case .up: true
        case .down: false
        case .ceiling: !isNegative
        case .floor: isNegative
        case .halfUp: remainder != .belowHalf
        case .halfDown: remainder == .aboveHalf
        case .halfEven: remainder == .aboveHalf || remainder == .half && isLastKeptOdd
        }
    }
}
