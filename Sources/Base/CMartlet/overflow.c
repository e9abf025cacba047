#include "martlet_overflow.h"

// The linker prefers the definitions of CAllocator, where a program has them.
#define FALLBACK __attribute__((weak))

FALLBACK bool martlet_overflow_is_supported(void) { return false; }
FALLBACK size_t martlet_overflow_usable_size(size_t size) { return size; }
FALLBACK bool martlet_overflow_open(void *start, size_t size) { return false; }
FALLBACK void martlet_overflow_set_heap_limit(size_t size) {}
FALLBACK bool martlet_overflow_has_room(size_t size) { return true; }
FALLBACK size_t martlet_overflow_heap_bytes(void) { return 0; }
FALLBACK size_t martlet_overflow_used_bytes(void) { return 0; }
FALLBACK size_t martlet_overflow_count(void) { return 0; }
FALLBACK void martlet_overflow_allow_small_after(size_t size) {}
