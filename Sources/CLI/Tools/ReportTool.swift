internal import Cypher
internal import FileSystem
internal import GraphModel
internal import HTTPClient

/// Gathers what a bug report needs. It asks for no data, query or user, and servers tell nobody their secrets.
package enum ReportTool {
    private static let tables = [
        ("settings", "SHOW SETTINGS YIELD name, value, isExplicitlySet WHERE isExplicitlySet RETURN name, value"),
        ("indexes", "SHOW INDEXES YIELD state, createStatement"),
        ("constraints", "SHOW CONSTRAINTS YIELD createStatement"),
    ]

    /// A part that cannot be had says why: reports are needed when things fail.
    package static func write(_ client: AdminClient, logPaths: [String], to print: (String) -> Void) async {
        // On a starved machine, checking the password alone takes seconds.
        var client = client
        client.timeoutMinimum = 15_000
        func section(_ title: String, _ content: () async throws -> [String]) async {
            print("\n## \(title)\n")
            do { try await content().forEach(print) } catch { print("not available: \(error)") }
        }
        func lines(_ bytes: [UInt8]) -> [String] {
            bytes.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
        }
        print("# Report of martlet \(martletBuild), \(timestampText(wallClockMilliseconds()))")
        for path in ["/etc/os-release", "/proc/version", "/proc/loadavg", "/proc/meminfo"] {
            await section(path) { Array(lines(try readStream(path)).prefix(3)) }
        }
        var members: [ClusterTool.MemberView] = []
        await section("cluster") {
            members = try await ClusterTool.view(from: client)
            return [ClusterTool.report(members)]
        }
        for address in members.map(\.address) {
            for path in ["/hastatus", "/metrics"] {
                await section(address + path) {
                    lines(try await client.request("GET", address, path).body).filter { !$0.hasPrefix("#") }
                }
            }
            for (title, statement) in tables {
                await section("\(address): \(title)") {
                    try await client.query(statement, at: address).map(CypherWriter.script.literal)
                }
            }
        }
        for path in logPaths {
            await section(path) { lines(try readStream(path)).suffix(500).filter { !$0.contains("slow query") } }
        }
    }
}
