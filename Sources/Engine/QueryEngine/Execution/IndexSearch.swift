internal import Cypher
internal import Glibc
internal import GraphModel
internal import Storage

/// A condition that a TEXT or POINT index serves.
enum IndexSearch: Sendable {
    case contains, endsWith
    /// Its operands are two corners.
    case boundingBox
    /// Its operands are the centre and the greatest distance.
    case distance

    var variant: SchemaVariant { self == .contains || self == .endsWith ? .text : .point }

    /// A range with at least the entries that meet the condition.
    func range(_ first: Value, _ second: Value) -> (range: IndexRange, isExact: Bool) {
        switch (self, first, second) {
        case (.contains, .string(let part), _), (.endsWith, .string(let part), _):
            return (.containing(part.text, atEnd: self == .endsWith), true)
        case (.boundingBox, .point(let low), .point(let high)):
            // It may lie across the 180th meridian.
            let isAcross = low.system.isGeographic && low.x > high.x
            return (
                .points(
                    low.system, from: [isAcross ? -.infinity : low.x, low.y],
                    to: [isAcross ? .infinity : high.x, high.y]), false
            )
        case (.distance, .point(let centre), _):
            return (second.asDouble.map { Self.range(around: centre, $0) } ?? .empty, false)
        // The test reports a corner that is no point.
        case (.boundingBox, _, _) where !first.isNull && !second.isNull: return (.all, false)
        default: return (.empty, true)
        }
    }

    private static func range(around centre: PointValue, _ distance: Double) -> IndexRange {
        // The margins cover rounding.
        let radius = distance * (1 + 1e-9) + 1e-6
        var half = SIMD2(repeating: radius)
        if centre.system.isGeographic {
            // A point within the distance lies at most so deep, and there the angle is largest.
            let sphere = Function.earthRadiusMetres + centre.z - (centre.system == .wgs84 ? 0 : radius)
            let (angle, degrees) = (sphere > 0 ? radius / sphere : .pi, 180 / Double.pi)
            // The meridians that touch a spherical cap, unless it holds a pole or crosses the 180th meridian.
            half = [asin(sin(angle) / cos(centre.y / degrees)) * degrees, angle * degrees]
            if !(abs(centre.y) + half.y < 90 && abs(centre.x) + half.x < 180) { half.x = .infinity }
        }
        guard radius < .infinity else { return .all }
        return .points(centre.system, from: [centre.x, centre.y] - half, to: [centre.x, centre.y] + half)
    }
}

extension Expression {
    /// The ways to read a condition as a search for its subject.
    var indexSearches: [(search: IndexSearch, subject: Expression, operands: [Expression])] {
        switch kind {
        case .stringMatch(.contains, let text, let part): return [(.contains, text, [part])]
        case .stringMatch(.endsWith, let text, let part): return [(.endsWith, text, [part])]
        case .function("point.withinbbox", false, let points) where points.count == 3:
            return [(.boundingBox, points[0], [points[1], points[2]])]
        case .compare(.less, let less, let limit), .compare(.lessOrEqual, let less, let limit),
            .compare(.greater, let limit, let less), .compare(.greaterOrEqual, let limit, let less):
            guard case .function(let name, false, let points) = less.kind,
                name == "point.distance" || name == "distance", points.count == 2
            else { return [] }
            return [(.distance, points[0], [points[1], limit]), (.distance, points[1], [points[0], limit])]
        default: return []
        }
    }
}
