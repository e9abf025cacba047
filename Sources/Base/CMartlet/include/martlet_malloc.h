#ifndef MARTLET_MALLOC_H
#define MARTLET_MALLOC_H

#include <malloc.h>

/// Gives memory that was freed back to the operating system.
static inline void martlet_return_free_memory(void) { malloc_trim(0); }

/// Lets the heap keep freed blocks of up to 16 MiB for later use. The library comes to such limits by itself, but late.
static inline void martlet_reuse_large_blocks(void) {
    mallopt(M_MMAP_THRESHOLD, 16 << 20);
    mallopt(M_TRIM_THRESHOLD, 32 << 20);
}

/// Gives each block of 1 MiB or more a mapping of its own, which ends when the block is freed.
static inline void martlet_unmap_large_blocks(void) { mallopt(M_MMAP_THRESHOLD, 1 << 20); }

#endif
