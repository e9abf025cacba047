internal import GraphModel

/// One configuration key that has a default: its name, its meaning, what it may hold. The manual's table is made from these.
public struct Setting<Value: Sendable>: Sendable {
    public let key: SettingKey
    let defaultValue: Value
    /// nil for what is not allowed.
    public let parse: @Sendable (String) -> Value?

    public var name: String { key.name }

    /// - Parameters:
    ///   - defaultText: the default as it would stand in the file.
    ///   - parse: nil for what is not allowed.
    init(
        _ name: String, default defaultText: String, allowed: String, _ meaning: String,
        parse: @escaping @Sendable (String) -> Value?
    ) {
        guard let defaultValue = parse(defaultText) else {
            preconditionFailure("the default of \(name), \(defaultText), is not \(allowed)")
        }
        self.defaultValue = defaultValue
        self.parse = parse
        key = SettingKey(
            name: name, defaultText: defaultText, allowed: allowed, meaning: meaning, isSecret: false,
            accepts: { parse($0) != nil })
    }

    /// One of a family, see ``SettingKey/named(_:)``.
    func named(_ member: String) -> Setting {
        Setting(key.named(member).name, default: key.defaultText ?? "", allowed: key.allowed, key.meaning, parse: parse)
    }
}

/// One configuration key that may be absent.
public struct OptionalSetting<Value: Sendable>: Sendable {
    public let key: SettingKey
    let parse: @Sendable (String) -> Value?

    public var name: String { key.name }

    init(
        _ name: String, allowed: String, _ meaning: String, isSecret: Bool = false,
        parse: @escaping @Sendable (String) -> Value?
    ) {
        self.parse = parse
        key = SettingKey(
            name: name, defaultText: nil, allowed: allowed, meaning: meaning, isSecret: isSecret,
            accepts: { parse($0) != nil })
    }

    /// One of a family, see ``SettingKey/named(_:)``.
    func named(_ member: String) -> OptionalSetting {
        OptionalSetting(key.named(member).name, allowed: key.allowed, key.meaning, isSecret: key.isSecret, parse: parse)
    }
}

/// A setting without the type of its value.
public struct SettingKey: Sendable {
    public let name: String
    /// As it would stand in the file; nil when the key has no default.
    public let defaultText: String?
    /// What is allowed, for messages and documentation.
    public let allowed: String
    public let meaning: String
    /// Whether its value is shown to nobody.
    public let isSecret: Bool
    let accepts: @Sendable (String) -> Bool

    /// `MARTLET_HA_SERVER_ID` for `ha.server_id`.
    public var environmentName: String {
        "MARTLET_" + String(name.map { $0 == "." ? "_" : $0 }).uppercased()
    }

    // MARK: Families

    /// The key with a name in place of a part such as `<provider>`.
    func named(_ member: String) -> SettingKey {
        SettingKey(
            name: beginning + member + end, defaultText: defaultText, allowed: allowed, meaning: meaning,
            isSecret: isSecret,
            accepts: accepts)
    }

    /// What a key has in place of that part; nil if it is not of this family.
    func member(in key: String) -> String? {
        guard key.hasPrefix(beginning), key.hasSuffix(end), key.count > beginning.count + end.count else { return nil }
        return String(key.dropFirst(beginning.count).dropLast(end.count))
    }

    /// The same for the name of a variable.
    func member(inVariable variable: String) -> String? {
        let (prefix, suffix) = (
            environmentName.prefix(while: { $0 != "<" }), environmentName.drop(while: { $0 != ">" }).dropFirst()
        )
        guard variable.hasPrefix(prefix), variable.hasSuffix(suffix), variable.count > prefix.count + suffix.count
        else { return nil }
        return String(variable.dropFirst(prefix.count).dropLast(suffix.count))
    }

    private var beginning: String { String(name.prefix { $0 != "<" }) }
    private var end: String { String(name.drop { $0 != ">" }.dropFirst()) }
}

/// Parsers that several settings share.
enum Parse {
    static func text(_ text: String) -> String? { text.isEmpty ? nil : text }

    static func boolean(_ text: String) -> Bool? {
        switch text.lowercased() {
        case "true": true
        case "false": false
        default: nil
        }
    }

    static func integer(_ range: ClosedRange<Int>) -> @Sendable (String) -> Int? {
        { text in Int(text).flatMap { range.contains($0) ? $0 : nil } }
    }

    /// `500ms`, `10s`, `2m`, `1h`, `7d`; a bare number is seconds, as in the manual. Less than 500 years: clocks count
    /// nanoseconds.
    static func duration(_ text: String) -> Milliseconds? {
        let units: [(String, UInt64)] = [("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000), ("d", 86_400_000)]
        for (unit, factor) in units where text.hasSuffix(unit) {
            guard let number = UInt64(text.dropLast(unit.count)), number < (1 << 44) / factor else { continue }
            return Milliseconds(number * factor)
        }
        return UInt64(text).flatMap { $0 < (1 << 44) / 1000 ? Milliseconds($0 * 1000) : nil }
    }

    /// `64M`, `2G`, `512k`, or bytes.
    static func byteCount(_ text: String) -> UInt64? {
        let units: [(Character, UInt64)] = [("k", 1 << 10), ("m", 1 << 20), ("g", 1 << 30)]
        if let last = text.lowercased().last, let unit = units.first(where: { $0.0 == last }) {
            return UInt64(text.dropLast()).flatMap { $0 < 1 << 30 ? $0 * unit.1 : nil }
        }
        return UInt64(text)
    }

    /// `host:port`; the port may be 0 for one chosen by the kernel.
    static func address(_ text: String) -> String? {
        guard let colon = text.lastIndex(of: ":"), colon != text.startIndex,
            let port = Int(text[text.index(after: colon)...]), (0...65535).contains(port)
        else { return nil }
        return text
    }

    /// The same, where the host may be left out.
    static func listenAddress(_ text: String) -> String? {
        address(text.hasPrefix(":") ? "any" + text : text) == nil ? nil : text
    }

    /// `name, phone`: property names; none at all is allowed, too.
    static func names(_ text: String) -> [String]? {
        text.split(separator: ",").map { String($0.trimmingSpaces) }.filter { !$0.isEmpty }
    }

    static func addresses(_ text: String) -> [String]? {
        let list = text.split(separator: ",").map { String($0.trimmingSpaces) }
        return list.isEmpty || list.contains { address($0) == nil } ? nil : list
    }
}

extension StringProtocol {
    var trimmingSpaces: SubSequence {
        var part = self[...]
        while let first = part.first, first.isWhitespace { part.removeFirst() }
        while let last = part.last, last.isWhitespace { part.removeLast() }
        return part
    }
}
