internal import GraphModel
internal import Storage
internal import Transfer

/// Id spaces whose nodes come in groups of different labels, as published data sets mostly have them: which group a node
/// is of is known once it was read. Keeps the ids of those spaces.
final class SharedIDSpaces {
    private var keys: [CodeUnitKey: [UpsertRequest.Key]] = [:]
    private var groups: [CodeUnitKey: [CodeUnitKey: Int]] = [:]

    /// Keys whose header declares them as integers.
    private(set) var integerKeys: Set<UpsertRequest.Key> = []
    /// For each key with a file of nodes, its ids that have blanks around them, without these.
    private var paddedIDs: [UpsertRequest.Key: Set<CodeUnitKey>] = [:]

    /// The id that the end of a relationship means. Blanks around it are dropped where the files of nodes have no such id.
    func id(meantBy text: String, among nodes: UpsertGroup.End) -> String {
        let trimmed = text.withoutBlanks
        if trimmed.utf8.count == text.utf8.count { return text }
        return nodes.keys.allSatisfy { paddedIDs[$0]?.contains(CodeUnitKey(trimmed)) == false } ? trimmed : text
    }

    /// Notes that a group has nodes with ids of a space.
    func add(_ key: UpsertRequest.Key, to space: String, hasIntegers: Bool) {
        if hasIntegers { integerKeys.insert(key) }
        paddedIDs[key] = []
        let space = CodeUnitKey(space)
        if !(keys[space]?.contains(key) ?? false) { keys[space, default: []].append(key) }
    }

    /// Of every group of a space; empty when there is none.
    func keys(of space: String) -> [UpsertRequest.Key] { keys[CodeUnitKey(space)] ?? [] }

    /// Notes a node that was read.
    func record(_ id: String, _ key: UpsertRequest.Key, in space: String) {
        if id.withoutBlanks.utf8.count < id.utf8.count { paddedIDs[key]?.insert(CodeUnitKey(id.withoutBlanks)) }
        let space = CodeUnitKey(space)
        guard let keys = keys[space], keys.count > 1, let number = keys.firstIndex(of: key) else { return }
        groups[space, default: [:]][CodeUnitKey(id)] = number
    }

    /// What tells the node apart that has an id; nil when no file had it.
    func key(of id: String, in space: String) -> UpsertRequest.Key? {
        let space = CodeUnitKey(space)
        return groups[space]?[CodeUnitKey(id)].flatMap { keys[space]?[$0] }
    }
}
