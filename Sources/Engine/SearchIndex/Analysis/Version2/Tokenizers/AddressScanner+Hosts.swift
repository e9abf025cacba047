/// Domain names (RFC 1123) and IP addresses (RFC 3986).
extension AddressScanner {
    private static let alphanumerics = Characters(alphanumericsAnd: "")
    private static let labelCharacters = Characters(alphanumericsAnd: "-")
    private static let unicodeVersion: Unicode.Version = (major: 12, minor: 1)

    /// Any labels between dots, or an IPv6 address in brackets.
    func hostEnd(from start: Int) -> Int? {
        if has("[", at: start) { return bracketedIPv6End(from: start) }
        var end: Int?
        forEachLabel(from: start) { end = $0.upperBound }
        return end
    }

    /// A host that is one without a scheme before it: an IP address, or a name in a top-level domain, which
    /// may end in a dot.
    func evidentHostEnd(from start: Int, endsWhere isEnd: (Int) -> Bool) -> Int? {
        if has("[", at: start) { return bracketedIPv6End(from: start).flatMap { isEnd($0) ? $0 : nil } }
        let addressEnd = ipv4End(from: start)
        var longest: Int?
        forEachLabel(from: start) { label in
            let end = label.upperBound
            guard label.lowerBound > start else { return }
            if end == addressEnd, isEnd(end) { longest = end }
            let nameEnd = has(".", at: end) && isEnd(end + 1) ? end + 1 : end
            if isEnd(nameEnd), topLevelDomainEnd(from: label.lowerBound) == end { longest = nameEnd }
        }
        return longest
    }

    /// An evident host that is not the beginning of a longer word. A dot that ends the text is no part of it.
    func bareHostEnd(from start: Int) -> Int? {
        evidentHostEnd(from: start) { $0 == limit ? text[$0 - 1] != "." : !Self.continuesWord(text[$0]) }
    }

    /// A name in a top-level domain. It may end in a dot, or inside a label: `a.org` of `a.organ`.
    func domainEnd(from start: Int) -> Int? {
        var longest: Int?
        forEachLabel(from: start) { label in
            if label.lowerBound > start { longest = topLevelDomainEnd(from: label.lowerBound) ?? longest }
        }
        return longest.map { has(".", at: $0) ? $0 + 1 : $0 }
    }

    /// A hyphen, a letter, a mark, a digit or a connector.
    private static func continuesWord(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII { return labelCharacters.contains(scalar) || scalar == "_" }
        guard scalar.isAssigned(inUnicode: unicodeVersion) else { return false }
        switch scalar.properties.generalCategory {
        case .nonspacingMark, .spacingMark, .enclosingMark, .decimalNumber, .connectorPunctuation: return true
        default: return scalar.properties.isAlphabetic
        }
    }

    /// A label has letters, digits and hyphens, but no hyphen at either end.
    private func forEachLabel(from start: Int, _ body: (Range<Int>) -> Void) {
        var label = start
        while has(Self.alphanumerics, at: label) {
            var end = runEnd(of: Self.labelCharacters, from: label)
            while text[end - 1] == "-" { end -= 1 }
            body(label..<end)
            guard has(".", at: end) else { return }
            label = end + 1
        }
    }

    private func topLevelDomainEnd(from start: Int) -> Int? {
        let domains = TopLevelDomains.all
        var node = WordTrie.root
        var longest: Int?
        var end = start
        while has(Self.labelCharacters, at: end) {
            guard let next = domains.child(of: node, by: LowercaseFilter.lowercased(text[end])) else { break }
            node = next
            end += 1
            if domains.isWord(node) { longest = end }
        }
        return longest
    }

    private func ipv4End(from start: Int) -> Int? {
        var end = octetEnd(from: start)
        for _ in 0..<3 {
            guard let dot = end, has(".", at: dot) else { return nil }
            end = octetEnd(from: dot + 1)
        }
        return end
    }

    private func octetEnd(from start: Int) -> Int? {
        let end = runEnd(of: Self.digits, from: start)
        guard (1...3).contains(end - start) else { return nil }
        let value = text[start..<end].reduce(0) { 10 * $0 + Int($1.value) - Int(UInt8(ascii: "0")) }
        return value <= UInt8.max ? end : nil
    }

    /// Eight groups between colons, or fewer with one `::`. An IPv4 address may stand for the last two.
    private func bracketedIPv6End(from start: Int) -> Int? {
        let fullGroupCount = 8
        var groupCount = 0
        var isAbbreviated = false
        var index = start + 1
        while !has("]", at: index) {
            if !isAbbreviated, let next = end(of: "::", from: index) {
                isAbbreviated = true
                index = next
                continue
            }
            let needsColon = groupCount > 0 && text[index - 1] != ":"
            if needsColon {
                guard has(":", at: index) else { return nil }
                index += 1
            }
            if let end = ipv4End(from: index), has("]", at: end) {
                groupCount += 2
                index = end
            } else {
                let end = runEnd(of: Self.hexDigits, from: index)
                guard (1...4).contains(end - index) else { return nil }
                groupCount += 1
                index = end
            }
        }
        let isComplete = isAbbreviated ? groupCount < fullGroupCount : groupCount == fullGroupCount
        return isComplete ? index + 1 : nil
    }
}
