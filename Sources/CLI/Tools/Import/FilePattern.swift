internal import FileSystem

/// The files that a path stands for. As with `neo4j-admin`, a name that no file has is a regular expression.
///
/// Numbers in the names sort by value, so `part2` comes before `part10`. Without a match the path stays as it is.
func expandFilePattern(_ path: String) -> [String] {
    let (fileSystem, name) = (POSIXFileSystem(), lastPathComponent(of: path))
    guard name.contains(where: "*+?[(\\".contains), !fileSystem.exists(path), let pattern = try? Regex(name),
        let names = try? fileSystem.list(parentDirectory(path))
    else { return [path] }
    func sortKey(_ name: String) -> String {
        name.replacing(/[0-9]+/) { String(repeating: "0", count: max(0, 20 - $0.output.count)) + $0.output }
    }
    let matches = names.filter { $0.wholeMatch(of: pattern) != nil }.map { (sortKey($0), $0) }.sorted(by: <)
    return matches.isEmpty ? [path] : matches.map { String(path.dropLast(name.count)) + $1 }
}
