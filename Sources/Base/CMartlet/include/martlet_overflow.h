#ifndef MARTLET_OVERFLOW_H
#define MARTLET_OVERFLOW_H

#include <stdbool.h>
#include <stddef.h>

// The allocator's overflow into a mapped file. Only the `martlet` program has it (CAllocator/overflow.c).
// Everywhere else these functions do nothing, so a program that embeds the database keeps its allocator as it is.

bool martlet_overflow_is_supported(void);

/// The largest size of a file, up to this one, that the allocator can use whole.
size_t martlet_overflow_usable_size(size_t size);

/// Hands the allocator a mapping of such a size, for good. Returns false when it cannot use it. Call it once.
bool martlet_overflow_open(void *start, size_t size);

/// Sets how large the heap may become before allocations go to the file.
void martlet_overflow_set_heap_limit(size_t size);

/// Whether the heap can grow by so much before allocations go to the file.
bool martlet_overflow_has_room(size_t size);

/// The bytes of the heap, whether or not their pages have been touched, without those in the file.
size_t martlet_overflow_heap_bytes(void);

/// The bytes that are allocated in the file now.
size_t martlet_overflow_used_bytes(void);

/// How many allocations have gone to the file so far.
size_t martlet_overflow_count(void);

/// Lets the calling thread take small allocations from the file too, once it has allocated so many more bytes.
void martlet_overflow_allow_small_after(size_t size);

#endif
