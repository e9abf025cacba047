#define _GNU_SOURCE
#include "scratch_file.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

int martlet_map_scratch_file(const char *directory, size_t size, void **start) {
    int file = open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    if (file < 0) return errno;
    // Without the reservation a full disk would end the process when it touches a page.
    int result;
    do {
        result = fallocate(file, 0, 0, (off_t)size);
    } while (result != 0 && errno == EINTR);
    *start = result == 0 ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0) : MAP_FAILED;
    int error = *start == MAP_FAILED ? errno : 0;
    close(file);
    return error;
}

bool martlet_is_in_memory(const char *directory) {
    struct statfs volume;
    return statfs(directory, &volume) == 0 && (volume.f_type == TMPFS_MAGIC || volume.f_type == RAMFS_MAGIC);
}
