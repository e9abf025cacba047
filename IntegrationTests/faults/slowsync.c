/* A preloaded library that makes a disk sick. The file named by SYNC_DELAY holds a number, which may change while the
   process runs: the milliseconds that each sync takes, or one of the faults below. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/magic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

enum { SYNCS_HANG = -1, READS_HANG = -2, ALL_HANGS = -3, BURSTS = -4 };

/* As a throttled volume does. */
enum { STALL_MILLISECONDS = 2700, PERIOD_MILLISECONDS = 2800 };

static volatile int64_t *milliseconds;

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv("SYNC_DELAY");
    int file = path ? open(path, O_RDONLY) : -1;
    if (file < 0) return;
    void *mapped = mmap(0, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) milliseconds = mapped;
}

static int64_t fault(void) { return milliseconds ? *milliseconds : 0; }

static void pause_for(int64_t time) {
    struct timespec rest = {time / 1000, time % 1000 * 1000000};
    while (time > 0 && nanosleep(&rest, &rest) != 0) {}
}

static void hang_during(int64_t kind) {
    while (fault() == kind || fault() == ALL_HANGS) pause_for(20);
}

static void delay(void) {
    hang_during(SYNCS_HANG);
    if (fault() != BURSTS) return pause_for(fault());
    struct timespec now;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    pause_for(STALL_MILLISECONDS - (now.tv_sec * 1000 + now.tv_nsec / 1000000) % PERIOD_MILLISECONDS);
}

static int is_on_a_disk(int file) {
    struct statfs volume;
    return fstatfs(file, &volume) == 0 && volume.f_type != PROC_SUPER_MAGIC && volume.f_type != SYSFS_MAGIC &&
           volume.f_type != CGROUP2_SUPER_MAGIC && volume.f_type != CGROUP_SUPER_MAGIC;
}

ssize_t pread(int file, void *buffer, size_t count, off_t offset) {
    if (fault() < 0 && is_on_a_disk(file)) hang_during(READS_HANG);
    return syscall(SYS_pread64, file, buffer, count, offset);
}

ssize_t pwrite(int file, const void *buffer, size_t count, off_t offset) {
    hang_during(ALL_HANGS);
    return syscall(SYS_pwrite64, file, buffer, count, offset);
}

int fsync(int file) {
    delay();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    delay();
    return syscall(SYS_fdatasync, file);
}
