/// Which roles the groups of a directory or an identity provider give.
package struct GroupMapping: Sendable, Equatable {
    private struct Entry: Sendable, Equatable {
        let groups: [String]
        let roles: [String]
    }

    private let entries: [Entry]

    /// Reads `group=role,role; "a,b=c",group=role`. A name with one of these marks stands in quotes. nil for another text.
    package init?(_ written: String) {
        // A variable may have the lines of a file.
        let text = written.replacing("\\\n", with: " ").replacing("\\\r\n", with: " ")
        var entries: [Entry] = []
        guard text.count(where: { $0 == "\"" }).isMultiple(of: 2) else { return nil }
        for entry in Self.split(text[...], at: ";") where !entry.isEmpty {
            let sides = Self.split(entry, at: "=").map { Self.split($0, at: ",").map(Self.unquoted) }
            guard sides.count == 2, !sides.joined().contains("") else { return nil }
            entries.append(Entry(groups: sides[0], roles: sides[1]))
        }
        guard !entries.isEmpty else { return nil }
        self.entries = entries
    }

    package var groupNames: [String] { entries.flatMap(\.groups) }
    package var allRoleNames: Set<String> { Set(entries.flatMap(\.roles)) }

    /// - Parameter isMember: whether the user is in a group.
    package func roleNames(where isMember: (String) -> Bool) -> Set<String> {
        Set(entries.filter { $0.groups.contains(where: isMember) }.flatMap(\.roles))
    }

    /// The parts between the separators that are not in quotes, without the spaces around them.
    private static func split(_ text: Substring, at separator: Character) -> [Substring] {
        var isQuoted = false
        let parts = text.split(omittingEmptySubsequences: false) { character in
            if character == "\"" { isQuoted.toggle() }
            return character == separator && !isQuoted
        }
        return parts.map { part in
            var part = part.drop(while: \.isWhitespace)
            while part.last?.isWhitespace == true { part.removeLast() }
            return part
        }
    }

    private static func unquoted(_ name: Substring) -> String { String(name.filter { $0 != "\"" }) }
}
