import FileSystem
import Testing

@Suite struct MemoryLimitTests {
    @Test func theLeastLimitOfAllGroupsAboveCounts() {
        let files = [
            "/sys/fs/cgroup/a/memory.max": "2000\n", "/sys/fs/cgroup/a/b/memory.max": "max\n",
            "/sys/fs/cgroup/a/c/memory.high": "1500\n", "/sys/fs/cgroup/memory/memory.limit_in_bytes": "700\n",
        ]
        let found = ["0::/a/b", "0::/a/c", "3:cpu:/a\n4:memory:/docker/1", "0::/"].map { groups in
            MemoryLimits.least(cgroups: groups) { files[$0] ?? "" }
        }
        #expect(found == [2000, 1500, 700, nil])
    }
}
