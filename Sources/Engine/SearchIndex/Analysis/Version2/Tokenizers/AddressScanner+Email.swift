/// E-mail addresses (RFC 5322).
extension AddressScanner {
    /// Unlike the RFC, Lucene allows `,` and `.` anywhere.
    private static let atomCharacters = Characters(alphanumericsAnd: "!#$%&'*+,-./=?^_`{|}~")
    private static let quotedCharacters = Characters { !"\0\t\n\r\"\\\u{7F}".unicodeScalars.contains($0) }
    private static let bracketedCharacters = Characters { !"\0\t\n\r[\\]".unicodeScalars.contains($0) }

    /// A local part, `@`, and a name in a top-level domain or anything in brackets.
    func emailEnd(from start: Int) -> Int? {
        guard nextAtSign < limit, let atSign = localPartEnd(from: start), has("@", at: atSign) else { return nil }
        let host = atSign + 1
        guard has("[", at: host) else { return domainEnd(from: host) }
        return enclosedEnd(of: Self.bracketedCharacters, from: host + 1, closedBy: "]")
    }

    /// Atoms and quoted strings between dots.
    private func localPartEnd(from start: Int) -> Int? {
        var part = start
        while true {
            if has("\"", at: part) {
                guard let end = enclosedEnd(of: Self.quotedCharacters, from: part + 1, closedBy: "\"") else {
                    return nil
                }
                guard has(".", at: end) else { return end }
                part = end + 1
            } else {
                let end = runEnd(of: Self.atomCharacters, from: part)
                guard end > part else { return nil }
                // The run has taken in the dot before a quoted string.
                guard has("\"", at: end), text[end - 1] == ".", end - 1 > part else { return end }
                part = end
            }
        }
    }

    /// `characters` and any ASCII after a backslash, and then `closer`.
    private func enclosedEnd(of characters: Characters, from start: Int, closedBy closer: Unicode.Scalar) -> Int? {
        var end = runEnd(of: characters, from: start)
        while has("\\", at: end), end + 1 < limit, text[end + 1].isASCII { end = runEnd(of: characters, from: end + 2) }
        return has(closer, at: end) ? end + 1 : nil
    }
}
