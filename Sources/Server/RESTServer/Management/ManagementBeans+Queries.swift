internal import Database
internal import GraphModel
internal import QueryEngine

extension ManagementBeans {
    /// Lets procedures read the beans and run their operation.
    func offerToQueries() {
        database.change { options in
            options.operations.beans = { pattern in all().filter { $0.matches(pattern) }.map(\.row) }
            guard let control else { return }
            options.operations.pullUpdates = { [database] () throws(GraphError) in
                try database.block { () throws(GraphError) in
                    try await control.pullUpdates(timeout: database.options.bookmarkTimeout)
                }
            }
        }
    }
}

extension ManagementBean {
    fileprivate var row: [Value] {
        let entries = attributes.map {
            ($0.name, Value.map(MapValue([("description", .string($0.description)), ("value", $0.value.value)])))
        }
        return [.string(objectName), .string(description), .map(MapValue(entries))]
    }
}

extension ManagementBean.Content {
    fileprivate var value: Value {
        switch self {
        case .null: .null
        case .text(let text): .string(text)
        case .integer(let number): .integer(number)
        case .boolean(let flag): .boolean(flag)
        case .list(let elements): .list(elements.map(\.value))
        case .composite(_, let fields): .map(MapValue(fields.map { ($0.name, $0.value.value) }))
        }
    }
}
