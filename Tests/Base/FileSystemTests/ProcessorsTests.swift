import FileSystem
import Testing

@Suite struct ProcessorsTests {
    @Test(arguments: [("0-3,8", 5), ("0", 1), ("1,3,5-6", 4)])
    func affinityCountsProcessors(list: String, count: Int) {
        #expect(
            ProcessorLimits.allowed(status: "Name:\tmartlet\nCpus_allowed:\tff\nCpus_allowed_list:\t\(list)\n") == count
        )
    }

    @Test(arguments: ["", "Name:\tmartlet\n", "Cpus_allowed_list:\t\n", "Cpus_allowed_list:\tx-3\n"])
    func affinityThatCannotBeReadSaysNothing(status: String) {
        #expect(ProcessorLimits.allowed(status: status) == nil)
    }

    @Test func leastQuotaOnTheWayUpCountsAndIsRoundedUp() {
        let files = [
            "/sys/fs/cgroup/a/b/cpu.max": "max 100000\n", "/sys/fs/cgroup/a/cpu.max": "150000 100000\n",
            "/sys/fs/cgroup/cpu.max": "400000 100000\n",
        ]
        #expect(ProcessorLimits.quota(cgroups: "0::/a/b\n") { files[$0] ?? "" } == 2)
        #expect(ProcessorLimits.quota(cgroups: "0::/\n") { files[$0] ?? "" } == 4)
        #expect(ProcessorLimits.quota(cgroups: "0::/a/b\n") { _ in "" } == nil)
    }

    /// Without a name space of its own a container reads the path that its group has outside, and finds it mounted at
    /// the top.
    @Test func quotaOfTheFirstVersionIsFoundInAContainer() {
        let files = [
            "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "50000\n", "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
        ]
        let groups = "5:memory:/docker/1\n4:cpu,cpuacct:/docker/1\n"
        #expect(ProcessorLimits.quota(cgroups: groups) { files[$0] ?? "" } == 1)
        let unlimited = files.mapValues { $0 == "50000\n" ? "-1\n" : $0 }
        #expect(ProcessorLimits.quota(cgroups: groups) { unlimited[$0] ?? "" } == nil)
    }

    @Test func thereIsAProcessorToUse() { #expect(processorCount() >= 1) }
}
