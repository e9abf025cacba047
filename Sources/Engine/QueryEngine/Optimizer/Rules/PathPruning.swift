extension [Step] {

    /// A path may have a name only for conditions that the walk tests itself.
    func withoutUnreadPaths(needed: Set<Slot>) -> [Step] {
        guard contains(where: { if case .path = $0 { true } else { false } }) else { return self }
        return zip(self, liveSlots(after: needed).dropFirst()).compactMap { step, after in
            if case .path(let slot, _) = step, !after.contains(slot) { nil } else { step }
        }
    }
}
