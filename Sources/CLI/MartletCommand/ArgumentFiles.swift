internal import FileSystem
internal import GraphModel

/// `@FILE` on the command line of `martlet import` stands for the words in that file, as for neo4j-admin.
enum ArgumentFiles {
    /// A word that names a file itself, or names none without its `@`, stays as it is.
    static func expand(_ arguments: [String]) throws(GraphError) -> [String] {
        let fileSystem = POSIXFileSystem()
        var expanded: [String] = []
        for argument in arguments {
            let path = String(argument.dropFirst())
            guard argument.hasPrefix("@"), !fileSystem.exists(argument), fileSystem.exists(path) else {
                expanded.append(argument)
                continue
            }
            let text: String
            do throws(FileError) { text = String(decoding: try readStream(path), as: UTF8.self) } catch {
                throw GraphError(.configuration, "\(argument): \(error)")
            }
            for line in text.split(whereSeparator: \.isNewline) { expanded += try words(in: line, of: path) }
        }
        return expanded
    }

    /// Quotes of either kind keep blanks in a word. A `#` in the place of a word begins a comment.
    private static func words(in line: Substring, of path: String) throws(GraphError) -> [String] {
        var words: [String] = []
        var word: String?
        var openQuote: Character?
        for character in line {
            if character == openQuote {
                openQuote = nil
            } else if openQuote != nil {
                word?.append(character)
            } else if character.isWhitespace {
                if let whole = word.take() { words.append(whole) }
            } else if character == "#", word == nil {
                break
            } else if character == "\"" || character == "'" {
                openQuote = character
                word = word ?? ""
            } else {
                word = (word ?? "") + String(character)
            }
        }
        guard openQuote == nil else { throw GraphError(.configuration, "\(path): a quote is not closed in: \(line)") }
        if let word { words.append(word) }
        return words
    }
}
