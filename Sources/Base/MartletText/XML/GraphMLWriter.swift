package import GraphModel

/// Writes the parts of a GraphML document: prologue, keys, graph start, nodes and edges, epilogue.
///
/// Clients compare the output byte for byte, so each dialect keeps the layout of the program that it replaces.
package enum GraphMLWriter {
    /// An element on each line, as `apoc.export.graphml` writes.
    case apoc
    /// One line, as Gremlin writes in the Neo4j 1.8 manual.
    case blueprints

    package typealias Pairs = [(String, String)]

    private static let namespace = "http://graphml.graphdrawing.org/xmlns"
    private var newline: String { self == .apoc ? "\n" : "" }

    package var prologue: String {
        if self == .blueprints { return #"<?xml version="1.0" ?><graphml xmlns="\#(Self.namespace)">"# }
        let root = [
            ("xmlns", Self.namespace), ("xmlns:xsi", "http://www.w3.org/2001/XMLSchema-instance"),
            ("xsi:schemaLocation", "\(Self.namespace) \(Self.namespace)/1.0/graphml.xsd"),
        ]
        return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<graphml\(joined(root))>\n"
    }

    package var graphStart: String { #"<graph id="G" edgedefault="directed">"# + newline }
    package var epilogue: String { "</graph>\(newline)</graphml>\(newline)" }

    /// Declares a property of `node` or `edge` elements.
    package func key(_ name: String, for element: String, type: String?, isList: Bool = false) -> String {
        var attributes = [("id", name), ("for", element), ("attr.name", name)]
        if let type { attributes += isList ? [("attr.type", "string"), ("attr.list", type)] : [("attr.type", type)] }
        return "<key\(joined(attributes))" + (self == .apoc ? "/>\n" : "></key>")
    }

    package func node(_ id: NodeID, labels: String? = nil, data: Pairs) -> String {
        element("node", [("id", reference(id))] + (labels.map { [("labels", $0)] } ?? []), data)
    }

    package func edge(_ id: RelationshipID, from start: NodeID, to end: NodeID, label: String?, data: Pairs) -> String {
        let name = (self == .apoc ? "e" : "") + String(id.rawValue)
        let attributes = [("id", name), ("source", reference(start)), ("target", reference(end))]
        return element("edge", attributes + (label.map { [("label", $0)] } ?? []), data)
    }

    /// The `attr.type` of a value.
    package static func type(of value: Value) -> String {
        switch value {
        case .boolean: "boolean"
        case .integer: "long"
        case .float: "double"
        default: "string"
        }
    }

    private func reference(_ node: NodeID) -> String { (self == .apoc ? "n" : "") + String(node.rawValue) }

    private func element(_ name: String, _ attributes: Pairs, _ data: Pairs) -> String {
        let children = data.map { key, value in
            "<data key=\"\(attribute(key))\">\(xmlEscaped(value, escapesQuotes: self == .blueprints))</data>"
        }
        return "<\(name)\(joined(attributes))>\(children.joined())</\(name)>\(newline)"
    }

    private func joined(_ attributes: Pairs) -> String { attributes.map { " \($0)=\"\(attribute($1))\"" }.joined() }

    /// Readers turn tabs and line ends in an attribute into spaces, unless they are written as references.
    private func attribute(_ text: String) -> String {
        xmlEscaped(text)
            .replacingScalar("\t", with: "&#9;")
            .replacingScalar("\n", with: "&#10;")
            .replacingScalar("\r", with: "&#13;")
    }
}
