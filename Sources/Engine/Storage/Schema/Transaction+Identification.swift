public import GraphModel

extension Transaction {
    /// Whether a property identifies the nodes that have all of these labels: each such node has the property, and no
    /// two have the same value (as `Value.==` compares).
    ///
    /// This is certain when there is a uniqueness constraint in force for one of the labels, or for a label that every
    /// node has, and its index has as many entries as there are nodes with that label. Returns false where this cannot
    /// be seen at once: when the index has changed since the snapshot, and in transactions that write. O(number of
    /// rules).
    public func identifies(_ key: TokenID, nodesWithLabels labels: [TokenID]) -> Bool {
        guard isReadOnly else { return false }
        if filter != nil { return showsEverywhere(key) && unfiltered { identifies(key, nodesWithLabels: labels) } }
        for index in view.schema.indexes {
            let rule = index.rule
            guard rule.kind == .uniqueness, rule.entity == .node, rule.keys == [key], rule.state == .online else {
                continue
            }
            let count = nodeCount(label: rule.token)
            guard labels.contains(rule.token) || count == nodeCount() else { continue }
            if index.exactEntryCount(at: at) == count { return true }
        }
        return false
    }

    /// Whether all nodes with a label are known to have numbers in a property that rise with their ids.
    /// That is so for serial numbers. Never while the property's index has changes since the last checkpoint.
    package func risesWithIDs(_ key: TokenID, label: TokenID) -> Bool {
        guard isReadOnly, filter == nil, let index = index(label: label, keys: [key]).flatMap(view.schema.index),
            index.isMerged,
            index.rule.kind == .uniqueness, index.rule.state == .online,
            let run = index.run, run.entryCount == nodeCount(label: label)
        else { return false }
        return run.areNumbersThatRiseWithIDs
    }

    /// Whether an index of one property is known to have every node of its label. Never in a write transaction.
    package func indexHasAllNodes(label: TokenID, key: TokenID) -> Bool {
        guard isReadOnly, showsEverywhere(key),
            let index = index(label: label, keys: [key]).flatMap(view.schema.index)
        else { return false }
        return index.exactEntryCount(at: at) == unfiltered { nodeCount(label: label) }
    }

    /// Whether every visible node shows a property that it has. What holds for it on all nodes then holds on those.
    private func showsEverywhere(_ key: TokenID) -> Bool { filter?.visibility.mayHide(key, ofNodes: true) != true }
}
