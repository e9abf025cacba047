import Coordination
import FileSystem
import GraphModel
import Testing

@Suite struct ClusterModesTests {
    private func register(version: UInt16 = 2) -> ClusterRegister {
        var register = ClusterRegister()
        register.clusterVersion = version
        for id in 1...3 as ClosedRange<UInt32> {
            register.setMember(.init(id: MemberID(id), address: "", storeID: StoreID(.max)))
        }
        return register
    }

    @Test func theStoresOfFoundersAreNoModes() {
        var founded = register()
        founded.begin(Epoch(1), master: MemberID(1), at: .zero)
        #expect(founded.modes == ClusterModes() && founded.members == register().members)
    }

    @Test(arguments: [1, 2] as [UInt16]) func modesNeedNoNewFormat(version: UInt16) throws {
        var (plain, marked) = (ByteWriter(), ByteWriter())
        var register = register(version: version)
        register.encode(into: &plain)
        register.modes.apply(.readOnly(true))
        register.modes.apply(.holdDrain(of: MemberID(2), true))
        register.encode(into: &marked)
        var reader = ByteReader(marked.bytes[...])
        let modes = try ClusterRegister(&reader).modes
        #expect(modes.isReadOnly && modes.heldDrains == [MemberID(2)] && marked.bytes.count == plain.bytes.count)
    }

    @Test func readOnlyModeOutlastsAllMembersThatHadIt() {
        var register = register()
        register.modes.apply(.readOnly(true))
        register.modes.apply(.holdDrain(of: MemberID(2), true))
        register.setMember(.init(id: MemberID(4), address: ""))
        for id in 1...3 as ClosedRange<UInt32> { register.remove(MemberID(id)) }
        #expect(register.modes.isReadOnly && register.modes.heldDrains.isEmpty)
    }
}
