import FileSystem
import Testing

@Suite struct MemoryLimitTests {
    @Test func theLeastLimitOfAllGroupsAboveCounts() {
        let files = [
            "/sys/fs/cgroup/a/memory.max": "2000\n", "/sys/fs/cgroup/a/b/memory.max": "max\n",
            "/sys/fs/cgroup/a/c/memory.high": "1500\n", "/sys/fs/cgroup/memory/memory.limit_in_bytes": "700\n",
        ]
        let found = ["0::/a/b", "0::/a/c", "3:cpu:/a\n4:memory:/docker/1", "0::/"].map { groups in
            MemoryGroup.all(cgroups: groups) { files[$0] ?? "" }.map(\.limit).min()
        }
        #expect(found == [2000, 1500, 700, nil])
    }

    @Test func theLimitOfAHiddenParentCounts() {
        let files = [
            "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
            "/sys/fs/cgroup/memory/memory.stat": "rss 1\nhierarchical_memory_limit 300\nhierarchical_memsw_limit 9\n",
        ]
        #expect(MemoryGroup.all(cgroups: "4:memory:/") { files[$0] ?? "" }.map(\.limit) == [300])
    }

    @Test func aGroupPaysForSharedMemoryAndSocketsButNotForThePageCache() {
        let files = [
            "/sys/fs/cgroup/memory.max": "9000\n",
            "/sys/fs/cgroup/memory.stat": "anon 100\nanon_thp 64\nfile 5000\nsock 3\nshmem 20\n",
            "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9000\n",
            "/sys/fs/cgroup/memory/memory.stat": "rss 1\ntotal_cache 5000\ntotal_rss 200\ntotal_shmem 40\n",
        ]
        let groups = MemoryGroup.all(cgroups: "0::/\n4:memory:/") { files[$0] ?? "" }
        #expect(groups.map { $0.pinnedByteCount { files[$0] ?? "" } } == [123, 240])
    }
}
