package import GraphModel
internal import JSON

/// Why a row cannot be imported.
package struct BadField: Error {
    package let text: String
    /// Whether the problem concerns the whole file: it is written in a form that the user has to name. The import then
    /// ends.
    package let endsImport: Bool
    package init(text: String, endsImport: Bool = false) {
        self.text = text
        self.endsImport = endsImport
    }
    init(twice name: String) { self.init(text: "two columns have a value for the property \"\(name)\"") }
}

extension ImportColumn {
    /// The form that nearly all fields of a column of numbers have. Reading it needs nothing else of the column.
    enum PlainNumber {
        case integer, decimal

        /// nil for a field in another form.
        @inline(__always)
        func value(_ bytes: UnsafeBufferPointer<UInt8>) -> Value? {
            self == .integer ? Int64(ascii: bytes).map(Value.integer) : shortDecimal(bytes).map(Value.float)
        }

        /// The same as the word that a segment stores.
        ///
        /// - Parameter block: the bytes that the field is a part of.
        @inline(__always)
        func word(_ bytes: UnsafeBufferPointer<UInt8>, in block: UnsafeBufferPointer<UInt8>) -> UInt64? {
            let short = ShortNumber(bytes, in: block)
            if self == .decimal { return (short?.decimal ?? shortDecimal(bytes))?.bitPattern }
            return (short?.integer ?? Int64(ascii: bytes)).map(ColumnSetBuilder.Column.word)
        }
    }

    func plainNumber(_ rules: ImportValueRules) -> PlainNumber? {
        if isArray || rules.hasOwnNullValues { return nil }
        return kind == .integer ? .integer : kind == .float && rules.numberFormat == nil ? .decimal : nil
    }

    /// The value of a field. nil when there is nothing between the separators, or a text that stands for a missing
    /// value, such as `NULL`. Empty quotes are an empty string or array.
    func value(_ field: CSVField, arraySeparator: UInt8, _ rules: ImportValueRules) throws(BadField) -> Value? {
        let bytes = if case .type = role { field.name } else { field.bytes }
        if bytes.isEmpty {
            guard field.isQuoted, isArray || kind == .string else { return nil }
            // Some programs put quotes around missing values too. The user has named the empty text as one.
            if rules.hasOwnNullValues, isProperty, rules.isNull(bytes) { return nil }
            return isArray ? kind == .byte ? .bytes(BytesValue([])) : .list([]) : .string("")
        }
        if rules.hasOwnNullValues, isProperty, !field.isQuoted, rules.isNull(bytes.withoutBlanks) { return nil }
        if !isArray {
            if let value = try plain(bytes, rules) { return value }
            let inner = bytes.withoutBlanks
            if inner.count < bytes.count, let value = try plain(inner, rules) { return value }
            if inner.isEmpty || rules.isNull(inner) { return nil }
            return try other(inner, rules)
        }
        if isJSON {
            let json: Value
            var limits = JSONParser.Limits()
            limits.refusesLongIntegers = kind != .float
            do throws(JSONError) { json = try JSONParser.parse(Array(bytes), limits: limits) } catch {
                throw BadField(text: "column \"\(name)\": \(error)")
            }
            return try array(json)
        }
        var elements: [Value] = []
        for element in rules.elements(of: bytes, arraySeparator) {
            let inner = element.withoutBlanks
            if let value = try plain(element, rules) {
                elements.append(value)
            } else if let value = try plain(inner, rules) {
                elements.append(value)
            } else {
                elements.append(try other(inner, rules))
            }
        }
        return try array(of: elements)
    }

    /// The array that a JSON text holds.
    private func array(_ json: Value) throws(BadField) -> Value {
        guard case .list(let list) = json else { throw BadField(text: "column \"\(name)\" is no JSON array") }
        return try array(of: try list.elements.map { element throws(BadField) in try self.element(element) })
    }

    /// The value of one element of a JSON array. Types that JSON does not have are written as strings there.
    private func element(_ json: Value) throws(BadField) -> Value {
        switch (json, kind) {
        case (.string(let text), _): return try scalar(text.text)
        case (.integer, .integer), (.float, .float), (.boolean, .boolean): return json
        case (.integer(let number), .float): return .float(Double(number))
        case (.integer(let number), .byte) where (-128...127).contains(number): return json
        default:
            throw BadField(
                text:
                    "\(name.isEmpty ? "a value" : "column \"\(name)\"") holds a \(json.kindName), which is no \(kind.name)"
            )
        }
    }

    private func scalar(_ text: String) throws(BadField) -> Value {
        var text = text
        let result = text.withUTF8 { bytes in
            Result { () throws(BadField) -> Value in
                guard let value = try plain(bytes, .plain) else { throw unfitting(bytes) }
                return value
            }
        }
        return try result.get()
    }

    private func array(of elements: [Value]) throws(BadField) -> Value {
        if kind == .byte {
            return .bytes(
                BytesValue(
                    elements.map { element in
                        if case .integer(let number) = element { UInt8(truncatingIfNeeded: number) } else { 0 }
                    }))
        }
        let list = Value.list(elements)
        guard list.isStorable else {
            throw BadField(text: "column \"\(name)\": the points of an array must be of one coordinate system")
        }
        return list
    }

    /// Reads a value in its standard form; nil when it has another form.
    private func plain(_ bytes: UnsafeBufferPointer<UInt8>, _ rules: ImportValueRules) throws(BadField) -> Value? {
        switch kind {
        case .string:
            guard let text = String(validating: bytes, as: UTF8.self) else {
                throw BadField(text: "column \"\(name)\" is not valid UTF-8")
            }
            return .string(text)
        case .integer: return Int64(ascii: bytes).map { .integer($0) }
        case .byte:
            guard let number = Int64(ascii: bytes), (-128...127).contains(number) else { return nil }
            return .integer(number)
        case .float:
            // Words such as `NaN` are the same in every number format.
            if rules.numberFormat != nil, bytes.contains(where: { (0x30...0x39).contains($0) }) { return nil }
            return Self.shortDecimal(bytes).map(Value.float) ?? Self.float(String(decoding: bytes, as: UTF8.self))
        case .boolean:
            switch String(decoding: bytes, as: UTF8.self).lowercased() {
            case "true": return .boolean(true)
            case "false": return .boolean(false)
            default: return nil
            }
        case .point:
            var text = String(decoding: bytes, as: UTF8.self)
            if text.hasPrefix("point({"), text.hasSuffix("})") {
                text = String(text.dropFirst("point(".count).dropLast())
            }
            // The coordinate system that the header names is for points that do not name one themselves.
            if let system = defaults?.system, let end = text.lastIndex(of: "}"), !text.contains("crs"),
                !text.contains("srid")
            {
                return PointValue("\(text[..<end]), crs: \(system)}").map { .point($0) }
            }
            return PointValue(text).map { .point($0) }
        case .temporal(let sort):
            if rules.dateFormat != nil, sort.hasDate { return nil }
            return Temporal(utf8: Array(bytes)[...], sort).flatMap { TemporalValue($0) }.map { .temporal($0) }
        }
    }

    /// Reads up to 15 digits with a sign and a point; nil for anything else. The digits and the power of ten are exact
    /// as floats, so their quotient is rounded correctly.
    private static func shortDecimal(_ bytes: UnsafeBufferPointer<UInt8>) -> Double? {
        let isNegative = bytes.first == UInt8(ascii: "-")
        var (digits, digitCount, divisor) = (0, 0, 0.0)
        for byte in bytes.dropFirst(isNegative ? 1 : 0) {
            if byte &- 0x30 < 10, digitCount < 15 {
                (digits, digitCount, divisor) = (digits * 10 + Int(byte - 0x30), digitCount + 1, divisor * 10)
            } else if byte == UInt8(ascii: "."), divisor == 0 {
                divisor = 1
            } else {
                return nil
            }
        }
        return digitCount == 0 ? nil : Double(digits) / max(divisor, 1) * (isNegative ? -1 : 1)
    }

    private static func float(_ text: String) -> Value? {
        if let number = Double(text) { return .float(number) }
        // Names of infinity in JSON and in other programs.
        switch text {
        case "Infinity", "+Infinity": return .float(.infinity)
        case "-Infinity": return .float(-.infinity)
        default: return nil
        }
    }

    /// Reads a value in another form, if it can mean only one thing or the user has named the form.
    ///
    /// - Throws: the problem with the value. When the form can mean several things, the message says how to name the
    ///   right one.
    private func other(_ bytes: UnsafeBufferPointer<UInt8>, _ rules: ImportValueRules) throws(BadField) -> Value {
        let text = Array(bytes)
        var advice: String?
        switch kind {
        case .integer, .byte, .float:
            var number: [UInt8]?
            if let format = rules.numberFormat {
                number = format.plain(text)
            } else {
                number = ImportNumberFormat.unambiguous(text)
            }
            if kind == .float {
                if let number, let value = Self.float(String(decoding: number, as: UTF8.self)) { return value }
            } else if let number, rules.numberFormat == nil, ImportNumberFormat.mayBeGrouped(number) {
                advice = ImportNumberFormat.advice(number)
                break
            } else if let number, let whole = Self.whole(number), kind == .integer || (-128...127).contains(whole) {
                return .integer(whole)
            }
            if rules.numberFormat == nil { advice = ImportNumberFormat.advice(text) }
        case .temporal(let sort):
            var formats = rules.dateFormat.map { [$0] } ?? []
            func read(in zone: ImportZone?) -> TemporalValue? {
                Temporal(imported: text, sort, formats, rules, zone).flatMap { TemporalValue($0) }
            }
            if let value = read(in: defaults?.zone) { return .temporal(value) }
            if let dates, !ImportDateFormat.yearFirst.contains(where: { $0.read(text[...]) != nil }) {
                formats = dates.inference.formats(ofColumn: dates.index)
                if let value = read(in: defaults?.zone) { return .temporal(value) }
            }
            if defaults?.zone == nil, let value = read(in: .offset(0)) {
                if rules.readTemporal != nil {
                    rules.noteAssumedUTC()
                    return .temporal(value)
                }
                throw BadField(
                    text:
                        "\(unfitting(bytes).text): it has no zone. Name one in the header, as in \(name):\(typeName){timezone:UTC}"
                )
            }
            if case .named(let zone)? = defaults?.zone, rules.zoneOffset?(zone, 0) == nil {
                throw BadField(
                    text: "column \"\(name)\" has the time zone \(zone), which is unknown here", endsImport: true)
            }
            if rules.dateFormat == nil, sort.hasDate, formats.allSatisfy({ $0.date(text) == nil }) {
                advice = ImportDateFormat.advice(text)
            }
            if advice == nil, let content = Temporal(asInCypher: text, sort, rules, defaults?.zone),
                let value = TemporalValue(content)
            {
                return .temporal(value)
            }
        case .string, .boolean, .point: break
        }
        let problem = unfitting(bytes)
        guard let advice else { throw problem }
        throw BadField(text: "\(problem.text): \(advice)", endsImport: true)
    }

    /// Reads a whole number that may have an exponent, or a fraction of zeros.
    private static func whole(_ text: [UInt8]) -> Int64? {
        let digits = text.prefix { $0 != UInt8(ascii: ".") }
        if digits.count == text.count || text[(digits.count + 1)...].allSatisfy({ $0 == UInt8(ascii: "0") }) {
            if let number = digits.withUnsafeBufferPointer({ Int64(ascii: $0) }) { return number }
        }
        // Above 2^53 a double may not be the number that was written.
        guard let number = Double(String(decoding: text, as: UTF8.self)), number.magnitude <= 9_007_199_254_740_992
        else { return nil }
        return Int64(exactly: number)
    }

    private func unfitting(_ bytes: UnsafeBufferPointer<UInt8>) -> BadField {
        BadField(
            text: "column \"\(name)\": \"\(String(decoding: bytes.prefix(60), as: UTF8.self))\" is no \(kind.name)")
    }
}

extension ImportColumn {
    private init(kind: Kind, isArray: Bool) {
        (name, role, isJSON) = ("", .property, true)
        (self.kind, self.isArray) = (kind, isArray)
        (defaults, isNameless) = (nil, false)
    }

    /// Converts a value from JSON to a property of a type, which is named as in a header. Without a type the value
    /// stays as it is.
    package static func value(_ json: Value, type: String?) throws(BadField) -> Value {
        guard let type else { return json }
        if type == "byte[][]", case .list(let list) = json {
            return .list(try list.elements.map { element throws(BadField) in try value(element, type: "byte[]") })
        }
        let isArray = type.hasSuffix("[]")
        guard let kind = kinds[isArray ? String(type.dropLast(2)) : type] else {
            throw BadField(text: "the type \"\(type)\" is unknown")
        }
        let column = ImportColumn(kind: kind, isArray: isArray)
        return try isArray ? column.array(json) : column.element(json)
    }

    /// The type for comparing columns: two columns may have the same name only if this differs.
    package var typeName: String { "\(kind.name)\(isArray ? isJSON ? "[json]" : "[]" : "")" }
}

extension Value {
    /// The type of a storable value, named as in the header of an import.
    package var importType: String {
        switch self {
        case .boolean: return "boolean"
        case .integer: return "long"
        case .float: return "double"
        case .bytes: return "byte[]"
        case .point: return "point"
        case .temporal(let temporal): return "\(temporal.content.sort)".lowercased()
        case .list(let list): return (list.elements.first?.importType ?? "string") + "[]"
        case .string, .null, .map, .node, .relationship, .path: return "string"
        }
    }
}
