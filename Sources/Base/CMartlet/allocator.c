#include "martlet_malloc.h"

#include <malloc.h>

// Null without jemalloc.
extern int mallctl(const char *name, void *old, size_t *old_size, void *new, size_t new_size) __attribute__((weak));

// Null outside the shared library.
extern void martlet_unmap_kept_blocks(void) __attribute__((weak));

void martlet_return_free_memory(void) {
    if (martlet_unmap_kept_blocks) martlet_unmap_kept_blocks();
    if (mallctl) {
        // 4096 is MALLCTL_ARENAS_ALL.
        mallctl("arena.4096.purge", NULL, NULL, NULL, 0);
    } else {
        malloc_trim(0);
    }
}

void martlet_reuse_large_blocks(void) {
    mallopt(M_MMAP_THRESHOLD, 16 << 20);
    mallopt(M_TRIM_THRESHOLD, 32 << 20);
}

size_t martlet_free_heap_bytes(void) { return mallinfo2().fordblks; }
