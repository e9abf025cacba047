internal import Cypher
internal import GraphModel
internal import Storage

// `point.distance(point({latitude: n.lat, longitude: n.lon}), $here)` as a vector. No map and no point is made for a row.

extension ExpressionCompiler {
    /// The form for the distance of two points; nil unless each is a constant, a variable, or is made of two coordinates.
    func distance(_ points: [Expression]) -> VectorExpression? {
        for system in [PointValue.System.wgs84, .cartesian] {
            let written = points.map { coordinates(madeInto: $0, system) }
            guard written.contains(where: { $0 != nil }) else { continue }
            let all = zip(points, written).flatMap { $1 ?? coordinates(ofGiven: $0, system) ?? [] }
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

    private func coordinates(ofGiven point: Expression, _ system: PointValue.System) -> [VectorExpression]? {
        guard let given = form(point), given.isGiven else { return nil }
        return [true, false].map { .coordinate(isX: $0, system, of: given) }
    }
}

extension Vector {
    /// Computes ``VectorExpression/coordinate(isX:_:of:)``. Returns false for other values than points of the system.
    func takeCoordinate(isX: Bool, _ system: PointValue.System, of given: VectorExpression, _ frame: Frame) -> Bool {
        func coordinate(_ value: Value?) -> Value? {
            guard case .point(let point)? = value, point.system == system else { return nil }
            return .float(isX ? point.x : point.y)
        }
        if case .constant(let evaluate) = given {
            return coordinate(try? evaluate(frame, 0)).map { fill(with: $0, count: frame.batch.rowCount) } ?? false
        }
        guard case .column(let slot) = given, !slot.isID else { return false }
        let points = frame.batch.columns[slot.index].values
        begin(.float, count: points.count)
        return points.indices.allSatisfy { row in coordinate(points[row]).map { set(row, $0) } ?? false }
    }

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
