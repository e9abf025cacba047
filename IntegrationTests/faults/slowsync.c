/* A preloaded library that delays each sync by the milliseconds that the file named by SYNC_DELAY holds; the file may
   change while the process runs. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *milliseconds;

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv("SYNC_DELAY");
    int file = path ? open(path, O_RDONLY) : -1;
    if (file < 0) return;
    void *mapped = mmap(0, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) milliseconds = mapped;
}

static void delay(void) {
    int64_t time = milliseconds ? *milliseconds : 0;
    struct timespec rest = {time / 1000, time % 1000 * 1000000};
    while (time > 0 && nanosleep(&rest, &rest) != 0) {}
}

int fsync(int file) {
    delay();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    delay();
    return syscall(SYS_fdatasync, file);
}
