import GraphModel
import MartletCommand
import Testing

@Suite struct ArgumentTests {
    /// nil when the arguments are accepted. No command runs.
    private func outcome(_ line: String) -> (message: String, exitCode: Int32)? {
        do {
            _ = try CommandLineTool.parse(line.split(separator: " ").map(String.init))
            return nil
        } catch {
            return CommandLineTool.outcome(of: error)
        }
    }

    @Test(arguments: [
        "cluster status", "cluster switch-master", "cluster remove-member 1", "cluster checksums",
        "cluster upgrade-check", "cluster add-coordinator a:1", "cluster remove-coordinator a:1",
        "cluster take-over --from a:1", "export a:1 --to -", "import --upsert a:1", "import --compare a:1",
        "import --into d --from-bolt a:1", "shell",
    ])
    func everyClientCommandTakesACA(line: String) {
        #expect(outcome(line + " --tls-ca ca.pem")?.message == nil)
    }

    @Test(arguments: [
        ("backup -from single://a -to d", "-incremental"), ("restore -from a -to b --to-time noon", "noon"),
        ("import --into d --tls-ca ca.pem", "--tls-ca"), ("export --to f", "--store"), ("shell -path d -a b", "--path"),
    ])
    func usageErrorsNameTheirCause(line: String, cause: String) throws {
        let (message, exitCode) = try #require(outcome(line))
        let firstLine = message.prefix { $0 != "\n" }
        #expect(exitCode == 2 && firstLine.contains(cause))
    }

    @Test func theVersionNamesTheBuild() {
        #expect(outcome("--version")?.message == martletBuild)
        #expect(outcome("--version")?.exitCode == 0)
    }
}
