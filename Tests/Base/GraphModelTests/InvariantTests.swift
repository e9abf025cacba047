import FileSystem
import GraphModel
import Testing

@Suite struct InvariantTests {
    @Test func theBuildFlagDecidesWhetherConditionsAreEvaluated() {
        var ids: Set<Int> = []
        invariant(ids.insert(1).inserted, "the set was empty")
        #expect(ids.isEmpty != checksInvariants)
        // The flag arrives as a weak symbol, whose absence would switch all checks off unnoticed.
        #expect(checksInvariants || processEnvironment()["MARTLET_INVARIANTS"] != "1")
    }
}
