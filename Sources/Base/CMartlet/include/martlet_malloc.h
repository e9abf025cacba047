#ifndef MARTLET_MALLOC_H
#define MARTLET_MALLOC_H

#include <stddef.h>

// The program has jemalloc. One that embeds the database mostly has the C library's allocator.

/// Gives memory that was freed back to the operating system.
void martlet_return_free_memory(void);

/// Lets the C library's heap keep freed blocks of up to 16 MiB for later use. It comes to such limits by itself, but late.
void martlet_reuse_large_blocks(void);

/// The bytes that the C library's heaps keep for later use. It walks their free lists.
size_t martlet_free_heap_bytes(void);

#endif
