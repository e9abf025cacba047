internal import GraphModel
internal import MartletText
internal import ProcedureAPI

/// An element of an XML document, with all that is in it. ``XMLScanner`` limits the depth, and refuses document types.
final class XMLElement {
    /// Without its prefix; empty for the document itself.
    let name: String
    /// Its number in the order of the document.
    let place: Int
    /// By name, with their prefixes.
    let attributes: [(name: String, value: String)]
    private(set) var children: [XMLElement] = []
    /// The text before each child, and behind the last.
    private var texts: [String] = [""]

    /// What an element, an attribute or a text takes beside its bytes, here and as a value.
    private static let partByteCount: Int = 512

    private init(name: String, place: Int, attributes: [String: String]) {
        self.name = name
        self.place = place
        self.attributes = attributes.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// The document, whose one child is the root element. Its memory is charged to the statement, and added to `heldByteCount`.
    static func document(
        _ utf8: [UInt8], errorCode: ErrorCode, _ heldByteCount: inout Int, _ context: any ProcedureContext
    )
        throws(GraphError) -> XMLElement
    {
        var scanner = XMLScanner(utf8: utf8, errorCode: errorCode)
        scanner.keepsAttributePrefixes = true
        // The scanner collects all attributes of an element before they can be counted.
        let equalsSignCount = utf8.count { $0 == UInt8(ascii: "=") }
        heldByteCount += equalsSignCount * partByteCount
        try context.hold(equalsSignCount * partByteCount)
        var open = [XMLElement(name: "", place: 0, attributes: [:])]
        var elementCount = 0
        while let event = try scanner.next() {
            try context.step(1)
            let current = open[open.count - 1]
            switch event {
            case .start(let name, let attributes):
                heldByteCount += partByteCount
                try context.hold(partByteCount)
                elementCount += 1
                let element = XMLElement(name: name, place: elementCount, attributes: attributes)
                current.children.append(element)
                current.texts.append("")
                open.append(element)
            case .text(let text): current.texts[current.texts.count - 1] += text
            case .end: open.removeLast()
            }
        }
        return open[0]
    }

    /// All text within it.
    var text: String { texts[0] + zip(children, texts.dropFirst()).map { $0.text + $1 }.joined() }

    /// As APOC gives it: `_type`, the attributes, and either `_text` or `_children`, where texts follow the elements.
    ///
    /// - Parameter isSimple: whether the children are under the element's own name.
    func value(isSimple: Bool) -> Value {
        var entries: [MapEntry] = [("_type", .string(name))] + attributes.map { ($0.name, .string($0.value)) }
        let ownTexts = texts.map(Self.joinedLines).filter { !$0.isEmpty }.map { Value.string($0) }
        if !children.isEmpty {
            let elements = children.map { $0.value(isSimple: isSimple) }
            entries.append((isSimple ? "_" + name : "_children", .list(elements + ownTexts)))
        } else if let text = ownTexts.first {
            entries.append(("_text", text))
        }
        return .merged(entries)
    }

    private static func joinedLines(_ text: String) -> String {
        text.parts(separatedBy: "\n").map(\.javaTrimmed).filter { !$0.isEmpty }.joined(separator: " ")
    }
}
