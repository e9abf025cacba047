/// Converts the values of Neo4j 5's settings to the forms of Martlet's. Each conversion gives nil for a text that Neo4j
/// does not read either.
enum Neo4jValue {
    private static let nanosecondsPerMillisecond = 1e6
    private static let nanosecondsPerUnit: [String: Double] = [
        "ns": 1, "μs": 1e3, "µs": 1e3, "us": 1e3, "ms": 1e6, "": 1e9, "s": 1e9, "m": 60e9, "h": 3600e9, "d": 86400e9,
    ]
    /// Each is 1024 times the one before.
    private static let bytePrefixes = ["", "k", "m", "g", "t", "p"]

    /// `90s` from `1m30s`. A part of a millisecond is rounded up, so that a limit does not become none.
    static func duration(_ text: String) -> String? {
        if Parse.duration(text) != nil { return text }
        guard let terms = quantities(in: text) else { return nil }
        var nanoseconds = 0.0
        for (number, unit) in terms {
            guard let factor = nanosecondsPerUnit[unit] else { return nil }
            nanoseconds += number * factor
        }
        guard let milliseconds = UInt64(exactly: (nanoseconds / nanosecondsPerMillisecond).rounded(.up)) else {
            return nil
        }
        return milliseconds.isMultiple(of: 1000) ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
    }

    /// From `2GiB`, `512 mb` or `1.5g`.
    static func byteCount(_ text: String) -> String? {
        if Parse.byteCount(text) != nil { return text }
        guard let terms = quantities(in: text), terms.count == 1, let (number, unit) = terms.first,
            let power = bytePrefixes.firstIndex(where: { [$0, $0 + "b", $0 + "ib"].contains(unit) })
        else { return nil }
        return UInt64(exactly: (number * Double(1 << (10 * power))).rounded(.down)).map(String.init)
    }

    /// Martlet keeps its log by one measure. Of an age and a size, as in `2 days 2G`, the size bounds the disk and keeps
    /// all that both together would.
    static func retention(_ text: String) -> String? {
        let words = text.lowercased().split(whereSeparator: \.isWhitespace).map(String.init)
        switch words.count {
        case 1: return ["keep_all": "true", "keep_none": "false"][words[0]] ?? words[0]
        case 2 where words[1] == "size": return byteCount(words[0]).map { $0 == words[0] ? text : $0 + " size" }
        case 2: return words[1] == "entries" ? words[0] + " txs" : text
        case 3 where ["days", "hours"].contains(words[1]): return byteCount(words[2]).map { $0.uppercased() + " size" }
        default: return nil
        }
    }

    /// The parts of `host:port`, `:port` or `host`; what is left out is empty. An IPv6 address loses its brackets.
    static func address(_ text: String) -> (host: String, port: String) {
        let isBareIPv6 = !text.hasPrefix("[") && text.count(where: { $0 == ":" }) > 1
        let colon = isBareIPv6 || text.hasSuffix("]") ? text.endIndex : text.lastIndex(of: ":") ?? text.endIndex
        return (text[..<colon].filter { $0 != "[" && $0 != "]" }, String(text[colon...].dropFirst()))
    }

    /// The address with the usual port, if it names none.
    static func address(_ text: String, usualPort: Int) -> String {
        let (host, port) = address(text)
        guard port.isEmpty, !host.isEmpty, !text.hasSuffix(":"), Int(host) == nil else { return text }
        return host.contains(":") ? "[\(host)]:\(usualPort)" : "\(host):\(usualPort)"
    }

    /// Numbers, each with the letters after it in lower case; nil unless the text begins with a number.
    private static func quantities(in text: String) -> [(number: Double, unit: String)]? {
        func isOfNumber(_ character: Character) -> Bool { character == "." || ("0"..."9").contains(character) }
        var rest = text.trimmingSpaces
        var found: [(number: Double, unit: String)] = []
        repeat {
            let digits = rest.prefix(while: isOfNumber)
            let unit = rest[digits.endIndex...].prefix { !isOfNumber($0) }
            guard let number = Double(digits) else { return nil }
            found.append((number, unit.trimmingSpaces.lowercased()))
            rest = rest[unit.endIndex...]
        } while !rest.isEmpty
        return found
    }
}
