internal import Coordination
public import FileSystem
internal import GraphModel

// The addresses of the others and the cluster's modes, kept beside the member's state for a start without coordinators. No
// commit depends on them: a master has read the register.
extension MemberEngine {
    struct AddressFile {
        /// The newest register that no write has.
        var unwritten: ClusterRegister?
        var isWriting = false
        /// Those of the newest register that was to be written.
        var modes = ClusterModes()
    }

    private var path: String { hardStatePath + ".addresses" }

    /// Whether there are files that only a member leaves beside its state.
    public static func hasTraces(hardStatePath: String, _ fileSystem: any FileSystem) -> Bool {
        let acknowledged = (try? AcknowledgedPosition.latest(hardStatePath + ".acknowledged", fileSystem)) ?? .zero
        return acknowledged > .zero || fileSystem.exists(hardStatePath + ".addresses")
    }

    func recallAddresses() {
        guard fileSystem.exists(path), let bytes = try? fileSystem.readAll(path) else { return }
        var reader = ByteReader(bytes)
        // A file that cannot be read is as good as none: the coordinators know, too.
        guard let register = try? ClusterRegister(&reader), register.clusterName == options.clusterName else { return }
        remember(register)
        core.adopt(register.modes)
    }

    func rememberAddresses(_ register: ClusterRegister) {
        guard remember(register) else { return }
        addressFile.unwritten = register
        writeAddresses()
    }

    /// On another thread: a master that waited for its disk here would miss its heartbeats.
    private func writeAddresses() {
        guard !addressFile.isWriting, let register = addressFile.unwritten.take() else { return }
        addressFile.isWriting = true
        host.offload { [fileSystem, path, resume = host.resume] in
            var writer = ByteWriter()
            register.encode(into: &writer)
            let outcome = Result { () throws(FileError) in try fileSystem.replace(path, with: writer.bytes) }
            resume { engine, _ in
                if case .failure(let error) = outcome {
                    engine.host.note(.warning, "cannot keep the addresses of the other members: \(error)")
                }
                engine.addressFile.isWriting = false
                engine.writeAddresses()
            }
        }
    }

    @discardableResult
    private func remember(_ register: ClusterRegister) -> Bool {
        let addresses = Dictionary(register.members.map { ($0.id, $0.address) }) { _, last in last }
        defer { (rememberedAddresses, addressFile.modes) = (addresses, register.modes) }
        return addresses != rememberedAddresses || register.modes != addressFile.modes
    }
}
