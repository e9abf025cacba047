internal import Security

/// What a program must know to read a log entry or a write set. Each case includes those before it.
package enum LogContent: Comparable, Sendable {
    /// Every release knows it.
    case graph
    case users
    case capturedChanges
}

extension Command {
    var content: LogContent {
        switch self {
        case .setAccount, .dropAccount: .users
        case .setCaptureMode, .noteChanges: .capturedChanges
        default: .graph
        }
    }
}

extension Store {
    /// What a program must know to be a member with this store.
    package var content: LogContent { state.capture.isOn ? .capturedChanges : accounts.isEmpty ? .graph : .users }
}
