internal import Cypher
internal import GraphModel
internal import Storage

// `point.distance(point({latitude: n.lat, longitude: n.lon}), $here)` as a vector. No map and no point is made for a row.

extension ExpressionCompiler {
    /// The form for the distance of two points; nil unless each is a constant or is made of two coordinates.
    func distance(_ points: [Expression]) -> VectorExpression? {
        for system in [PointValue.System.wgs84, .cartesian] {
            let written = points.map { coordinates(madeInto: $0, system) }
            guard written.contains(where: { $0 != nil }) else { continue }
            let all = zip(points, written).flatMap { $1 ?? coordinates(ofConstant: $0, system) ?? [] }
            return all.count == 4 ? .distance(isOnEarth: system.isGeographic, all) : nil
        }
        return nil
    }

    /// The forms for x and y of `point({…})`, if its keys are those of a system.
    private func coordinates(madeInto point: Expression, _ system: PointValue.System) -> [VectorExpression]? {
        guard substitution(point) == nil, case .function("point", _, let arguments) = point.kind,
            substitution(arguments[0]) == nil, case .map(let entries) = arguments[0].kind, entries.count == 2
        else { return nil }
        let forms = (system.isGeographic ? ["longitude", "latitude"] : ["x", "y"]).compactMap { key in
            entries.first { $0.key == key }.flatMap { form($0.value) }
        }
        return forms.count == 2 ? forms : nil
    }

    private func coordinates(ofConstant point: Expression, _ system: PointValue.System) -> [VectorExpression]? {
        guard let evaluate = constant(point) else { return nil }
        return [true, false].map { isX in
            .constant { frame, row throws(GraphError) in
                // A text is no coordinate, so the rows decide about every other value.
                guard case .point(let point) = try evaluate(frame, row), point.system == system else {
                    return .string("")
                }
                return .float(isX ? point.x : point.y)
            }
        }
    }
}

extension Vector {
    /// Computes ``VectorExpression/distance(isOnEarth:_:)``. Returns false for coordinates that are no numbers, or that
    /// `point` would change or refuse.
    func measure(_ coordinates: [Vector], isOnEarth: Bool) -> Bool {
        guard coordinates.allSatisfy({ $0.hasOnlyNumbers || $0.kind == .null }) else { return false }
        let (x, y) = (coordinates[0].numbers, coordinates[1].numbers)
        let (otherX, otherY) = (coordinates[2].numbers, coordinates[3].numbers)
        begin(.float, count: coordinates[0].cells.count)
        for row in cells.rows {
            let (a, b) = (SIMD3(x[row], y[row], 0), SIMD3(otherX[row], otherY[row], 0))
            guard !isOnEarth || abs(a.x) <= 180 && abs(a.y) <= 90 && abs(b.x) <= 180 && abs(b.y) <= 90 else {
                return false
            }
            cells.set(row, Function.metres(a, b, isOnEarth: isOnEarth))
        }
        for vector in coordinates { takeNulls(of: vector) }
        return true
    }
}
