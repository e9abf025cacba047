package import GraphModel

/// Reads the map of options of a procedure or function. No option is dropped silently:
///
/// - A value is converted as APOC converts it: numbers and booleans may be strings, and integers may be floats.
/// - A value that cannot be converted is a `.typeError` that names the option.
/// - The client gets a notification for each option that nobody has read.
///
/// An option that is null counts as left out.
package struct ProcedureOptions {
    private let map: MapValue
    /// The name of the procedure or function.
    private let owner: String
    /// What stands before the keys of an inner map in messages, such as `useOptimizations.`.
    private let prefix: String
    private let context: any ProcedureContext
    private var readKeys: [String] = []

    /// Calls `body` with the options, and then reports those that it has not read.
    package static func read<Result>(
        _ map: MapValue, of owner: String, prefix: String = "", _ context: any ProcedureContext,
        _ body: (inout ProcedureOptions) throws(GraphError) -> Result
    ) throws(GraphError) -> Result {
        var options = ProcedureOptions(map: map, owner: owner, prefix: prefix, context: context)
        let result = try body(&options)
        try options.reportUnread()
        return result
    }

    /// An option of any type.
    package mutating func value(_ key: String) -> Value? {
        readKeys.append(key)
        return map[key].flatMap { $0.isNull ? nil : $0 }
    }

    /// A fraction is cut off.
    package mutating func integer(_ key: String) throws(GraphError) -> Int? {
        guard let value = value(key) else { return nil }
        var number = value.asDouble
        switch value {
        case .integer(let exact): return Int(exact)
        case .string(let text):
            if let exact = Int(text.text) { return exact }
            number = Double(text.text)
        default: break
        }
        guard let number, !number.isNaN else { throw wrong(key, "an integer", value) }
        return Int(exactly: number.rounded(.towardZero)) ?? (number < 0 ? .min : .max)
    }

    /// False are `false`, 0, and the strings `false`, `no`, `0` and the empty one. Other numbers and strings are true.
    package mutating func boolean(_ key: String) throws(GraphError) -> Bool? {
        guard let value = value(key) else { return nil }
        switch value {
        case .boolean(let flag): return flag
        case .integer, .float: return value.asDouble?.rounded(.towardZero) != 0
        case .string(let text):
            let word = text.text.lowercased()
            if ["false", "no", "0", ""].contains(word) { return false }
            if !["true", "yes", "1"].contains(word) {
                warn(key, "is \(Self.shown(value)), which counts as true")
            }
            return true
        default: throw wrong(key, "true or false", value)
        }
    }

    package mutating func string(_ key: String) throws(GraphError) -> String? {
        guard let value = value(key) else { return nil }
        guard case .string(let text) = value else { throw wrong(key, "a string", value) }
        return text.text
    }

    /// A string of one character.
    package mutating func character(_ key: String) throws(GraphError) -> Unicode.Scalar? {
        guard let text = try string(key) else { return nil }
        guard text.unicodeScalars.count == 1 else {
            throw invalid(key, "is one character, not \(Self.shown(.string(text)))")
        }
        return text.unicodeScalars.first
    }

    /// A single string stands for a list of it.
    package mutating func strings(_ key: String) throws(GraphError) -> [String]? {
        guard let value = value(key) else { return nil }
        let elements = if case .list(let list) = value { list.elements } else { [value] }
        var strings: [String] = []
        for element in elements {
            guard case .string(let text) = element else { throw wrong(key, "a list of strings", element) }
            strings.append(text.text)
        }
        return strings
    }

    /// The case whose name the option has, in upper or lower case.
    package mutating func choice<Choice: CaseIterable & RawRepresentable<String>>(_ key: String) throws(GraphError)
        -> Choice?
    {
        guard let name = try string(key) else { return nil }
        guard let choice = Choice.allCases.first(where: { $0.rawValue.lowercased() == name.lowercased() }) else {
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw invalid(key, "is one of \(known), not \(Self.shown(.string(name)))")
        }
        return choice
    }

    /// Reads the options in an inner map.
    package mutating func inner<Result>(_ key: String, _ body: (inout ProcedureOptions) throws(GraphError) -> Result)
        throws(GraphError) -> Result
    {
        let value = value(key) ?? .noOptions
        guard case .map(let inner) = value else { throw wrong(key, "a map", value) }
        return try Self.read(inner, of: owner, prefix: "\(prefix)\(key).", context, body)
    }

    /// Takes an option that the procedure does not have, if its value asks for what happens anyway. Any other value is
    /// reported as ignored.
    package mutating func accept(_ key: String, ifEqualTo behaviour: Value) {
        if map[key]?.scalarText.lowercased() == behaviour.scalarText.lowercased() { readKeys.append(key) }
    }

    /// Sends the client a notification about an option.
    package func warn(_ key: String, _ problem: String) {
        context.warn("\(owner): the option `\(prefix)\(key)` \(problem).")
    }

    /// The error for an option whose value has the right type, but cannot be obeyed.
    package func invalid(_ key: String, _ problem: String) -> GraphError {
        GraphError(.argumentError, "\(owner): the option `\(prefix)\(key)` \(problem)")
    }

    package func wrong(_ key: String, _ wanted: String, _ value: Value) -> GraphError {
        GraphError(.typeError, "\(owner) takes \(wanted) for the option `\(prefix)\(key)`, not \(Self.shown(value))")
    }

    private static func shown(_ value: Value) -> String {
        if case .string(let text) = value { "'\(text.text.prefix(60))'" } else { "a value of type \(value.kindName)" }
    }

    private func reportUnread() throws(GraphError) {
        for (key, value) in map.entries where !value.isNull && !readKeys.contains(key) {
            try context.step(1)
            let meant = readKeys.first { $0.lowercased() == key.lowercased() }
            let advice = meant.map { " Did you mean `\($0)`?" } ?? ""
            context.warn("\(owner) ignores the option `\(prefix)\(key.prefix(100))`.\(advice)")
        }
    }
}

extension Arguments {
    /// Reads an argument that is a map of options, or null.
    package func options<Result>(
        _ index: Int, _ context: any ProcedureContext, _ body: (inout ProcedureOptions) throws(GraphError) -> Result
    ) throws(GraphError) -> Result {
        try ProcedureOptions.read(map(index), of: name, context, body)
    }
}
