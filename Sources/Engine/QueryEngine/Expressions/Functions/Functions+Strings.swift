internal import MartletText
internal import FileSystem
internal import GraphModel

/// Functions of strings. Those that count positions are in `Functions+Positions.swift`.
extension Function {
    static let stringFunctions: [Function] = [
        upper, upper.named("upper"), lower, lower.named("lower"),
        trimming(
            "trim", start: true, end: true, "A string without blanks, or without certain characters, at its ends."),
        trimming(
            "btrim", start: true, end: true, "A string without blanks, or without certain characters, at its ends."),
        trimming("ltrim", start: true, end: false, "A string without blanks at its start."),
        trimming("rtrim", start: false, end: true, "A string without blanks at its end."),
        Function(
            "replace", .string, ["original": .string, "search": .string, "replacement": .string, "limit?": .integer],
            .string,
            "A string with every occurrence of another replaced, or only so many from its start.",
            .strict { frame, values throws(GraphError) in
                let (source, search) = (try text("replace", values[0]), try text("replace", values[1]))
                let limit = values.count > 3 ? try integer("replace", values[3]) : .max
                guard limit >= 0 else {
                    throw GraphError(.argumentError, "replace() takes no negative limit, like \(limit)")
                }
                return .string(try replace(search, in: source, by: try text("replace", values[2]), limit: limit, frame))
            }),
        Function(
            "split", .string, ["original": .string, "delimiter": [.string, .list]], .list,
            "The parts of a string between delimiters.",
            .strict { frame, values throws(GraphError) in
                let source = try text("split", values[0])
                guard case .list(let list) = values[1] else {
                    return try frame.list(try split(source, by: [try text("split", values[1])], frame))
                }
                if list.elements.contains(where: \.isNull) { return source.isEmpty ? .list([values[0]]) : .null }
                var delimiters: [String] = []
                for element in list.elements { delimiters.append(try text("split", element)) }
                return try frame.list(try split(source, by: delimiters, frame))
            }),
        normalize,
    ]

    private static let normalize = Function(
        "normalize", .string, ["input": .string, "normalForm?": .string], .string,
        "A string in a normal form of Unicode: NFC, NFD, NFKC or NFKD.",
        .strict { _, values throws(GraphError) in
            let text = try text("normalize", values[0])
            let name = values.count > 1 ? try Self.text("normalize", values[1]) : "NFC"
            guard let form = Normalizer.Form(rawValue: name.uppercased()) else {
                throw GraphError(.argumentError, "normalize() takes the form NFC, NFD, NFKC or NFKD, not \(name)")
            }
            return .string(Normalizer.normalize(text, form))
        })

    private static let upper = Function(
        "toUpper", .string, ["original": .string], .string, "A string in capital letters.",
        .reading { frame, value throws(GraphError) in
            .string(try recased(text("toUpper", value), frame) { $0.uppercased() })
        })

    private static let lower = Function(
        "toLower", .string, ["original": .string], .string, "A string in small letters.",
        .reading { frame, value throws(GraphError) in
            .string(try recased(text("toLower", value).withFinalSigmas, frame) { $0.lowercased() })
        })

    /// The query may end between two pieces of a long string. `change` must treat each scalar by itself.
    @inline(__always)
    private static func recased(_ text: String, _ frame: Frame, _ change: (String) -> String) throws(GraphError)
        -> String
    {
        let pieceScalarCount = 16_384
        if text.utf8.count <= pieceScalarCount { return change(text) }
        try frame.requireRoom(forValueOf: text.utf8.count)
        var rest = text.unicodeScalars[...]
        var result = ""
        result.reserveCapacity(text.utf8.count)
        while !rest.isEmpty {
            let piece = rest.prefix(pieceScalarCount)
            result += change(String(Substring(piece)))
            rest = rest[piece.endIndex...]
            try frame.step(pieceScalarCount)
        }
        return result
    }

    private static func trimming(_ name: String, start: Bool, end: Bool, _ summary: String) -> Function {
        Function(
            name, .string, ["original": .string, "characters?": .string], .string, summary,
            .either(
                one: { _, value throws(GraphError) in
                    if value.isNull { return .null }
                    return .string(Converting.trim(try text(name, value), start: start, end: end))
                },
                more: { _, values throws(GraphError) in
                    if values.contains(where: \.isNull) { return .null }
                    let unwanted = Set(try text(name, values[1]).unicodeScalars)
                    return .string(
                        Converting.trim(try text(name, values[0]), start: start, end: end) { unwanted.contains($0) })
                }))
    }

    private static func replace(
        _ search: String, in text: String, by replacement: String, limit: Int64, _ frame: Frame
    ) throws(GraphError) -> String {
        if search.isEmpty { return try surround(charactersOf: text, with: replacement, limit: limit, frame) }
        // Counts the occurrences first, so that no result is made for which there is no room.
        var count = 0
        var start = 0
        while count < limit, let found = firstOffset(of: search, in: text, from: start) {
            try frame.step()
            count += 1
            start = found + search.utf8.count
        }
        if count == 0 { return text }
        let (added, overflow) = count.multipliedReportingOverflow(by: replacement.utf8.count)
        try frame.requireRoom(forValueOf: overflow ? .max : addSaturating(text.utf8.count, added))
        let bytes = text.utf8
        var result = ""
        result.reserveCapacity(bytes.count - count * search.utf8.count + added)
        start = 0
        for _ in 0..<count {
            guard let found = firstOffset(of: search, in: text, from: start) else { break }
            try frame.step()
            result += part(of: text, start..<found)
            result += replacement
            start = found + search.utf8.count
        }
        result += part(of: text, start..<bytes.count)
        return result
    }

    /// The empty string occurs before and behind each character.
    private static func surround(charactersOf text: String, with insertion: String, limit: Int64, _ frame: Frame)
        throws(GraphError) -> String
    {
        // As in Neo4j, whatever the limit is.
        if text.isEmpty { return insertion }
        var remaining = min(text.unicodeScalars.count + 1, Int(limit))
        let (added, overflow) = remaining.multipliedReportingOverflow(by: insertion.utf8.count)
        try frame.requireRoom(forValueOf: overflow ? .max : addSaturating(text.utf8.count, added))
        var result = ""
        result.reserveCapacity(text.utf8.count + added)
        for scalar in text.unicodeScalars {
            try frame.step()
            if remaining > 0 { result += insertion }
            remaining -= 1
            result.unicodeScalars.append(scalar)
        }
        return remaining > 0 ? result + insertion : result
    }

    /// A part of a string, by the offsets of its UTF-8 code units.
    private static func part(of text: String, _ range: Range<Int>) -> Substring {
        let bytes = text.utf8
        let first = bytes.index(bytes.startIndex, offsetBy: range.lowerBound)
        return text[first..<bytes.index(first, offsetBy: range.count)]
    }

    /// The parts between the delimiters. An empty delimiter separates all characters.
    private static func split(
        _ text: String, by delimiters: [String], _ frame: Frame
    ) throws(GraphError) -> [Value] {
        if text.isEmpty { return [.string("")] }
        if delimiters.contains(where: \.isEmpty) {
            let characterByteCount = Value.string("a").byteCount
            try frame.requireRoom(forValueOf: text.unicodeScalars.count * characterByteCount)
            return text.unicodeScalars.map { .string(String(Character($0))) }
        }
        var text = text
        return try text.withUTF8 { bytes in
            Result { () throws(GraphError) in try split(bytes: UnsafeRawBufferPointer(bytes), by: delimiters, frame) }
        }.get()
    }

    /// - Parameter delimiters: none of them may be empty.
    private static func split(bytes: UnsafeRawBufferPointer, by delimiters: [String], _ frame: Frame) throws(GraphError)
        -> [Value]
    {
        var parts: [Value] = []
        parts.reserveCapacity(4)
        var byteCount = 0
        var start = 0
        func take(_ end: Int) throws(GraphError) {
            let value = frame.strings.value(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
            byteCount = addSaturating(byteCount, value.byteCount)
            try frame.requireRoom(forValueOf: byteCount)
            parts.append(value)
        }
        func find(_ delimiter: String) -> Int {
            var delimiter = delimiter
            return delimiter.withUTF8 { bytes.offset(of: UnsafeRawBufferPointer($0), from: start) } ?? .max
        }
        // Where each delimiter comes next. Each is searched for only once in the whole text.
        var next = delimiters.map(find)
        while true {
            try frame.step(max(1, delimiters.count))
            for index in next.indices where next[index] < start {
                next[index] = find(delimiters[index])
            }
            guard let found = next.min(), found < .max, let index = next.firstIndex(of: found) else { break }
            try take(found)
            start = found + delimiters[index].utf8.count
        }
        try take(bytes.count)
        return parts
    }
}
