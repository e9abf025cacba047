extension Double {
    /// As Java's `Double.toString` writes it.
    package var javaString: String {
        if isNaN { return "NaN" }
        if isInfinite { return self < 0 ? "-Infinity" : "Infinity" }
        let text = "\(self)"
        guard magnitude != 0, magnitude < 1e-3 || magnitude >= 1e7 else { return text }
        // Takes the digits and the exponent from Swift's shortest form.
        let isNegative = self < 0
        let parts = text.split(separator: "e", maxSplits: 1)
        var exponent = parts.count > 1 ? Int(parts[1]) ?? 0 : 0
        let mantissa = parts[0].drop { $0 == "-" }.split(separator: ".", maxSplits: 1)
        let whole = String(mantissa[0])
        var digits = whole + (mantissa.count > 1 ? String(mantissa[1]) : "")
        exponent += whole.count - 1
        let leading = digits.prefix { $0 == "0" }.count
        digits.removeFirst(leading)
        exponent -= leading
        while digits.count > 1, digits.last == "0" { digits.removeLast() }
        let first = digits.removeFirst()
        return "\(isNegative ? "-" : "")\(first).\(digits.isEmpty ? "0" : digits)E\(exponent)"
    }
}
