extension Step {
    /// Sorts the rows that were made of each outer row on their own: see ``SortEachPlan``.
    struct SortEach: Sendable {
        /// Has the number of the outer row.
        let row: Slot
        let keys: [SortKey]
        var skip: Compiled?
        var limit: Compiled?
    }
}

extension [Step] {
    /// The same steps for many outer rows at once; nil unless one ORDER BY, with its SKIP and LIMIT, is all that does not
    /// take each row on its own.
    ///
    /// - Parameter row: the slot with the number of the outer row.
    func sortingEach(_ row: Slot) -> [Step]? {
        guard let index = firstIndex(where: { !$0.keepsRowsApart }), case .sort(let keys, let skip, _) = self[index]
        else { return nil }
        var (sort, rest) = (Step.SortEach(row: row, keys: keys, skip: skip), self[(index + 1)...])
        if skip == nil, case .skip(let count)? = rest.first { (sort.skip, rest) = (count, rest.dropFirst()) }
        if case .limit(let count)? = rest.first { (sort.limit, rest) = (count, rest.dropFirst()) }
        guard rest.allSatisfy(\.keepsRowsApart), sort.skip?.isRandom != true, sort.limit?.isRandom != true else {
            return nil
        }
        var steps = Array(self[..<index]) + [.sortEach(sort)] + Array(rest)
        if let limit = sort.limit, !keys[0].slot.isID {
            let leaders = Step.GroupLeaders(
                keys: [.reading(row)], order: .reading(keys[0].slot), isDescending: keys[0].isDescending, values: [],
                count: limit.after(sort.skip))
            steps.insert(leaders, beforeSortAt: index)
        }
        return steps
    }
}
