#include "martlet_allocator.h"

#include <jemalloc/jemalloc.h>
#include <sys/resource.h>

// Freed pages stay for a second, blocks of any size too, so that the next query need not fault them in again.
// MALLOC_CONF overrides this.
const char *malloc_conf = "dirty_decay_ms:1000,muzzy_decay_ms:0,oversize_threshold:0";

// These limits count mappings, whether or not their pages are in use. So freed memory is unmapped at once.
static const char *const under_mapping_limit = "retain:false,dirty_decay_ms:0,muzzy_decay_ms:0";

static int is_limited(int resource) {
    struct rlimit limit;
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

static void choose_options(void) {
    if (is_limited(RLIMIT_DATA) || is_limited(RLIMIT_AS)) malloc_conf = under_mapping_limit;
}

// jemalloc reads its options at the first allocation, which the constructor of a library may make.
__attribute__((section(".preinit_array"), used)) static void (*const before_libraries)(void) = choose_options;
