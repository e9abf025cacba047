internal import Cypher
internal import GraphModel

/// How finely an expression tells dates and times apart. It gives the same for all values of one sort and one zone that lie
/// in the same such period of their local time.
enum TemporalGrain: Comparable, Sendable {
    /// Any difference may matter.
    case exact
    case minute, hour, day

    /// The grain of an expression, for the one property that it reads.
    init(of expression: Expression) {
        switch expression.kind {
        case .property(let subject, _, _) where subject.isVariable: self = .exact
        case .property(let subject, let key, _) where subject.isPropertyOfVariable:
            self = TemporalComponent.byLowercaseName[key.lowercased()]?.grain ?? .exact
        case .function("date", _, let arguments) where arguments.count == 1 && arguments[0].isPropertyOfVariable:
            self = .day
        case .function(let name, _, let arguments)
        where Self.truncations.contains(name) && arguments.count > 1 && arguments[1].isPropertyOfVariable:
            self = arguments.dropFirst(2).map(Self.init(of:)).reduce(Self(unit: arguments[0])) { min($0, $1) }
        default: self = expression.children.map(Self.init(of:)).min() ?? .day
        }
    }

    private init(unit: Expression) {
        guard case .literal(.string(let name)) = unit.kind else {
            self = .exact
            return
        }
        self = TemporalTruncation.Unit(rawValue: name.text.lowercased())?.grain ?? .exact
    }

    private static let truncations: Set<String> = [
        "date.truncate", "time.truncate", "localtime.truncate", "datetime.truncate", "localdatetime.truncate",
    ]
}

extension Expression {
    fileprivate var isPropertyOfVariable: Bool {
        if case .property(let subject, _, _) = kind { subject.isVariable } else { false }
    }
}

extension VectorExpression {
    /// The finest grain at which it reads any property.
    var temporalGrain: TemporalGrain {
        switch self {
        case .property: return .exact
        case .ofProperty(_, _, _, let grain): return grain
        case .function(.component(let component), _, .property): return component.grain
        default:
            var finest = TemporalGrain.day
            _ = allOperands { operand in
                finest = min(finest, operand.temporalGrain)
                return true
            }
            return finest
        }
    }
}
