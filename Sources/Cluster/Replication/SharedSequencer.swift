internal import FileSystem
package import GraphModel
package import Storage

/// Holds a master's sequencer, so that its own transactions can ask about their locks without a change of thread.
package final class SharedSequencer: Sendable {
    /// nil on a slave, and while a large transaction is validated. So the mutex is never held for long.
    let value = BriefMutex<Sequencer?>(nil)

    package init() {}

    /// See ``Sequencer/lastChange(under:)``. nil when the engine has to be asked.
    package func lastChange(under batch: LockBatch) -> (transaction: TransactionID, epoch: Epoch)? {
        value.withLock { sequencer in
            guard let epoch = sequencer?.position.epoch, let last = sequencer?.lastChange(under: batch) else {
                return nil
            }
            return (last, epoch)
        }
    }
}
