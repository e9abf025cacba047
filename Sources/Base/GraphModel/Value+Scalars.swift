extension Value {
    /// A scalar as `toString` and the concatenation of strings write it; empty for other values.
    package var scalarText: String {
        switch self {
        case .string(let text): return text.text
        case .integer(let number): return String(number)
        case .float(let number): return number.javaString
        case .boolean(let flag): return flag ? "true" : "false"
        case .temporal(let temporal): return temporal.content.text(omitsZeroSeconds: false)
        case .point(let point):
            let names = point.system.isGeographic ? ["longitude", "latitude", "height"] : ["x", "y", "z"]
            let parts = zip(names, point.coordinates).map { "\($0): \($1.javaString)" }
            return "point({\(parts.joined(separator: ", ")), crs: '\(point.system.name)'})"
        default: return ""
        }
    }

    /// nil for what is no number.
    @inlinable package var asDouble: Double? {
        switch self {
        case .integer(let number): Double(number)
        case .float(let number): number
        default: nil
        }
    }
}
