package import GraphModel

extension JSONWriter {
    /// Writes a value of the kinds that ``JSONParser`` makes. Any other kind becomes null.
    package mutating func plainValue(_ value: Value) {
        switch value {
        case .map(let map):
            beginObject()
            for entry in map.entries {
                key(entry.key)
                plainValue(entry.value)
            }
            endObject()
        case .list(let list):
            beginList()
            for element in list.elements { plainValue(element) }
            endList()
        case .boolean(let flag): self.value(flag)
        case .integer(let integer): self.value(integer)
        case .float(let float): self.value(float)
        case .string(let text): string(text.text)
        default: null()
        }
    }
}
