package import GraphModel

/// An XML element with its text and children, for small documents. Attributes are dropped.
package struct XMLTree: Sendable {
    package let name: String
    package private(set) var text = ""
    private var children: [XMLTree] = []

    private init(name: String) { self.name = name }

    /// The root element. Throws `.corrupt` for a malformed document.
    package init(utf8: [UInt8]) throws(GraphError) {
        var scanner = XMLScanner(utf8: Array(utf8.trimmingPrefix([0xEF, 0xBB, 0xBF])), errorCode: .corrupt)
        var (current, ancestors) = (XMLTree(name: ""), [XMLTree]())
        while let event = try scanner.next() {
            switch event {
            case .start(let name, _):
                ancestors.append(current)
                current = XMLTree(name: name)
            case .text(let text): current.text += text
            case .end:
                ancestors[ancestors.count - 1].children.append(current)
                current = ancestors.removeLast()
            }
        }
        // The scanner has checked that tags are balanced and that there is a root.
        self = current.children[0]
    }

    /// The outermost descendants with a name.
    package func all(_ name: String) -> [XMLTree] { children.flatMap { $0.name == name ? [$0] : $0.all(name) } }

    /// The text of the first descendant with a name.
    package subscript(name: String) -> String? { all(name).first?.text }
}
