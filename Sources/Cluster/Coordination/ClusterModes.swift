package import GraphModel

/// What an operator has decided for the cluster. It is part of the register, so it outlasts every process.
package struct ClusterModes: Sendable, Equatable {
    package enum Change: Sendable, Equatable {
        case readOnly(Bool)
        case holdDrain(of: MemberID, Bool)
        /// Has no effect unless the cluster is read-only.
        case stepDown
    }

    /// No master orders a client's transaction.
    package var isReadOnly = false
    /// Members that stay drained through their restarts.
    package var heldDrains: Set<MemberID> = []
    /// The master of this epoch, if an operator has chosen it over a member with a higher priority.
    package var chosenMaster: MemberID?
    /// The cluster was founded on empty stores, by a release with several databases. So it allows CREATE DATABASE.
    package var isBornWithDatabases: Bool = false
    /// Its members are to become a standby. It stays read-only until a promotion founds it anew.
    package var hasSteppedDown: Bool = false

    package init() {}

    package mutating func apply(_ change: Change) {
        switch change {
        case .readOnly(let isOn): isReadOnly = isOn || hasSteppedDown
        case .stepDown: hasSteppedDown = isReadOnly
        case .holdDrain(let member, true): heldDrains.insert(member)
        case .holdDrain(let member, false): heldDrains.remove(member)
        }
    }
}

extension ClusterRegister {
    /// Modes of members that are not in the table are dropped.
    ///
    /// They are stored in each member's `storeID`, which has no other use once the cluster is founded, and which members and
    /// coordinators of every release pass on unchanged. So they need no new cluster version, and do not stand in the way of
    /// a downgrade.
    package var modes: ClusterModes {
        get {
            var modes = ClusterModes()
            for member in members {
                let flags = ModeFlags(storedIn: member.storeID)
                if flags.contains(.readOnly) { modes.isReadOnly = true }
                if flags.contains(.bornWithDatabases) { modes.isBornWithDatabases = true }
                if flags.contains(.steppedDown) { modes.hasSteppedDown = true }
                if flags.contains(.heldDrain) { modes.heldDrains.insert(member.id) }
                if flags.contains(.chosenMaster), member.id == master { modes.chosenMaster = member.id }
            }
            return modes
        }
        set {
            for (index, member) in members.enumerated() {
                var flags: ModeFlags = newValue.isReadOnly ? .readOnly : []
                if newValue.isBornWithDatabases { flags.insert(.bornWithDatabases) }
                if newValue.hasSteppedDown { flags.insert(.steppedDown) }
                if newValue.heldDrains.contains(member.id) { flags.insert(.heldDrain) }
                if newValue.chosenMaster == member.id { flags.insert(.chosenMaster) }
                if flags != ModeFlags(storedIn: member.storeID) { members[index].storeID = flags.stored }
            }
        }
    }
}

private struct ModeFlags: OptionSet {
    let rawValue: UInt8

    static let readOnly = Self(rawValue: 1)
    static let heldDrain = Self(rawValue: 2)
    static let chosenMaster = Self(rawValue: 4)
    static let bornWithDatabases: Self = Self(rawValue: 8)
    static let steppedDown: Self = Self(rawValue: 16)

    /// The upper seven bytes, "MARTLET". Store ids are random, so one in 2^56 begins like this.
    private static let marker: UInt64 = 0x4D_41_52_54_4C_45_54

    init(rawValue: UInt8) { self.rawValue = rawValue }

    init(storedIn field: StoreID) {
        rawValue = field.rawValue >> 8 == Self.marker ? UInt8(truncatingIfNeeded: field.rawValue) : 0
    }

    var stored: StoreID { StoreID(Self.marker << 8 | UInt64(rawValue)) }
}
