// Becomes part of Debian's ArgumentParser: see argument_parser.py.

extension Option where Value == String? {
    /// An option that has the value `defaultAsFlag` where it is given without one.
    public init(
        name: NameSpecification = .long, defaultAsFlag: String, parsing: SingleValueParsingStrategy = .next,
        help: ArgumentHelp? = nil
    ) {
        self.init(
            _parsedValue: .init { key in
                var definition = ArgumentDefinition(
                    container: Optional<String>.self, key: key, kind: .name(key: key, specification: name), help: help,
                    parsingStrategy: parsing.base, initial: nil, completion: nil)
                definition.help.defaultValue = defaultAsFlag
                definition.help.defaultAsFlag = defaultAsFlag
                return ArgumentSet(definition)
            })
    }
}

extension ArgumentDefinition {
    var valueSynopsis: String { help.defaultAsFlag == nil ? "<\(valueName)>" : "[<\(valueName)>]" }
}

extension String {
    /// As in Foundation, which is not imported.
    func replacingOccurrences(of old: String, with new: String) -> String { replacing(old, with: new) }
}
