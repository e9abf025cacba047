// Near the memory limit, allocations go to a mapped file, whose pages the kernel can write out (decision 0062).
//
// The linker sends the program's calls of malloc and its relatives here. Shared libraries, such as OpenSSL, keep theirs.
//
// 1. A thread has a credit of bytes, which it spends without looking at anything else.
// 2. For a new credit, and for an allocation that is larger than one, it takes bytes from the room that all threads share.
// 3. Freeing gives nothing back to the room. Instead the heap is measured whenever the room is used up.
// 4. What finds no room even then goes to a jemalloc arena whose only extent is the file.
//
// So between two measurements the heap grows by at most the room and the credits, and no thread has to watch it in time.
// Memory of the file never enters a thread's cache, from which an ordinary allocation could get it.

#include <errno.h>
#include <jemalloc/jemalloc.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "martlet_malloc.h"
#include "martlet_overflow.h"

#define CREDIT ((size_t)256 << 10)
#define LEAST_ALIGNMENT ((size_t)16)
// No machine has so much, and sums with it fit a signed word.
#define SIZE_LIMIT ((size_t)1 << 60)
// While the heap is full, small allocations have it measured only so often.
#define MEASUREMENT_PAUSE_NANOSECONDS 2000000
#define PER_THREAD static _Thread_local __attribute__((tls_model("local-exec")))

void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *memory, size_t size);
int __real_posix_memalign(void **memory, size_t alignment, size_t size);
void __real_free(void *memory);

PER_THREAD size_t credit;
// What the thread still allocates before its small allocations may go to the file.
PER_THREAD size_t exempt_bytes = SIZE_MAX;

// These three are written before the size, and then never again.
static char *file_start;
static unsigned file_arena;
static extent_hooks_t *heap_hooks;
// 0 while there is no file.
static atomic_size_t file_size;

static atomic_size_t heap_limit = SIZE_LIMIT;
static atomic_long room;
// Taken from the room, but not allocated yet, so a measurement would miss it.
static atomic_long pending_bytes;
static atomic_long measured_at;
static atomic_size_t used_bytes;
static atomic_size_t allocation_count;

// MARK: The room

static size_t statistic(const char *name) {
    size_t value = 0;
    mallctl(name, &value, &(size_t){sizeof value}, NULL, 0);
    return value;
}

size_t martlet_overflow_heap_bytes(void) {
    mallctl("epoch", NULL, NULL, &(uint64_t){1}, sizeof(uint64_t));
    char name[48];
    snprintf(name, sizeof name, "stats.arenas.%u.resident", file_arena);
    size_t in_file = atomic_load(&file_size) > 0 ? statistic(name) : 0;
    size_t all = statistic("stats.resident");
    return all > in_file ? all - in_file : 0;
}

static long now_nanoseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000L + now.tv_nsec;
}

static void measure_room(void) {
    long pending = atomic_load(&pending_bytes);
    atomic_store(&room, (long)atomic_load(&heap_limit) - (long)martlet_overflow_heap_bytes() - pending);
}

static bool take_known_room(size_t size) {
    long known = atomic_load(&room);
    while (known >= (long)size) {
        if (atomic_compare_exchange_weak(&room, &known, known - (long)size)) return true;
    }
    return false;
}

static bool take_room(size_t size, bool is_large) {
    if (take_known_room(size)) return true;
    if (!is_large && now_nanoseconds() - atomic_load(&measured_at) < MEASUREMENT_PAUSE_NANOSECONDS) return false;
    measure_room();
    if (take_known_room(size)) return true;
    // The heap keeps freed pages for a while.
    martlet_return_free_memory();
    measure_room();
    if (take_known_room(size)) return true;
    atomic_store(&measured_at, now_nanoseconds());
    return false;
}

bool martlet_overflow_has_room(size_t size) {
    if (atomic_load(&room) >= (long)size) return true;
    measure_room();
    if (atomic_load(&room) >= (long)size) return true;
    martlet_return_free_memory();
    measure_room();
    return atomic_load(&room) >= (long)size;
}

void martlet_overflow_set_heap_limit(size_t size) {
    size_t limit = size < SIZE_LIMIT ? size : SIZE_LIMIT;
    long change = (long)limit - (long)atomic_exchange(&heap_limit, limit);
    if (change < 0) atomic_fetch_add(&room, change);
}

void martlet_overflow_allow_small_after(size_t size) { exempt_bytes = size; }

// MARK: The file

static inline bool is_in_file(const void *memory) {
    size_t size = atomic_load_explicit(&file_size, memory_order_acquire);
    return size > 0 && (uintptr_t)memory - (uintptr_t)file_start < size;
}

static void *allocate_in_file(size_t size, size_t alignment) {
    if (atomic_load(&file_size) == 0) return NULL;
    // The program aligns to more than a page only to get huge pages, which a file does not have.
    size_t page = (size_t)getpagesize();
    int flags = MALLOCX_ARENA(file_arena) | MALLOCX_TCACHE_NONE | MALLOCX_ALIGN(alignment < page ? alignment : page);
    void *memory = mallocx(size > 0 ? size : 1, flags);
    if (!memory) return NULL;
    atomic_fetch_add(&used_bytes, sallocx(memory, 0));
    atomic_fetch_add(&allocation_count, 1);
    return memory;
}

__attribute__((noinline)) static void free_in_file(void *memory) {
    atomic_fetch_sub(&used_bytes, sallocx(memory, 0));
    dallocx(memory, MALLOCX_TCACHE_NONE);
}

size_t martlet_overflow_used_bytes(void) { return atomic_load(&used_bytes); }
size_t martlet_overflow_count(void) { return atomic_load(&allocation_count); }
bool martlet_overflow_is_supported(void) { return true; }

// The size of the file until the arena has taken it.
static size_t unclaimed_size;

static void *map_extent(extent_hooks_t *hooks, void *address, size_t size, size_t alignment, bool *is_zero,
                        bool *is_committed, unsigned arena) {
    // jemalloc aligns its own tables to huge pages, and we ask for no such alignment. They stay in memory, so that no thread
    // waits for the disk while it holds a lock of the allocator.
    if (alignment > (size_t)getpagesize()) {
        return heap_hooks->alloc(heap_hooks, address, size, alignment, is_zero, is_committed, arena);
    }
    if (address || size > unclaimed_size) return NULL;
    unclaimed_size = 0;
    *is_zero = true;
    *is_committed = true;
    return file_start;
}

static bool split_extent(extent_hooks_t *hooks, void *address, size_t size, size_t first_size, size_t second_size,
                         bool is_committed, unsigned arena) {
    return false;
}

static bool merge_extents(extent_hooks_t *hooks, void *first, size_t first_size, void *second, size_t second_size,
                          bool is_committed, unsigned arena) {
    return false;
}

// False means success. Without hooks that unmap or purge, the arena keeps the file, and freeing never touches the disk.
static extent_hooks_t file_hooks = {.alloc = map_extent, .split = split_extent, .merge = merge_extents};

// A large allocation takes a size class, and a page in which jemalloc varies its start.
size_t martlet_overflow_usable_size(size_t size) {
    size_t page = (size_t)getpagesize();
    size_t usable = CREDIT;
    while (nallocx(usable + 1, 0) <= size) usable = nallocx(usable + 1, 0);
    return usable + page;
}

bool martlet_overflow_open(void *start, size_t size) {
    if (mallctl("arena.0.extent_hooks", &heap_hooks, &(size_t){sizeof heap_hooks}, NULL, 0) != 0) return false;
    file_start = start;
    unclaimed_size = size;
    extent_hooks_t *hooks = &file_hooks;
    if (mallctl("arenas.create", &file_arena, &(size_t){sizeof file_arena}, &hooks, sizeof hooks) != 0) return false;
    // Without a delay, freed extents are joined at once.
    char name[48];
    snprintf(name, sizeof name, "arena.%u.dirty_decay_ms", file_arena);
    mallctl(name, NULL, NULL, &(ssize_t){0}, sizeof(ssize_t));
    // One allocation makes the whole file a single extent. jemalloc would never join two.
    void *whole = mallocx(size - (size_t)getpagesize(), MALLOCX_ARENA(file_arena) | MALLOCX_TCACHE_NONE);
    if (!whole) return false;
    dallocx(whole, MALLOCX_TCACHE_NONE);
    atomic_store(&file_size, size);
    return true;
}

// MARK: Allocating

static inline bool spend_credit(size_t size) {
    if (size >= credit) return false;
    credit -= size;
    return true;
}

static void *allocate_on_heap(size_t size, size_t alignment) {
    void *memory = NULL;
    return __real_posix_memalign(&memory, alignment, size) == 0 ? memory : NULL;
}

// Steps 2 to 4. Where one of the two places fails, the other one is tried: a null pointer would end the program.
__attribute__((noinline)) static void *allocate(size_t size, size_t alignment) {
    if (size >= SIZE_LIMIT) return allocate_on_heap(size, alignment);
    // The heap rounds each size up to its class, which makes the small ones of a credit at most twice as large.
    size_t taken = nallocx(size > 0 ? size : 1, 0) + 2 * CREDIT;
    bool is_large = size >= CREDIT;
    bool may_overflow = atomic_load(&file_size) > 0 && (is_large || exempt_bytes == 0);
    if (!may_overflow) {
        atomic_fetch_sub(&room, (long)taken);
    } else if (!take_room(taken, is_large)) {
        void *memory = allocate_in_file(size, alignment);
        if (memory) return memory;
    }
    credit = CREDIT;
    if (exempt_bytes != SIZE_MAX) exempt_bytes -= exempt_bytes < size + CREDIT ? exempt_bytes : size + CREDIT;
    atomic_fetch_add(&pending_bytes, (long)size);
    void *memory = allocate_on_heap(size, alignment);
    atomic_fetch_sub(&pending_bytes, (long)size);
    return memory ? memory : allocate_in_file(size, alignment);
}

void *__wrap_malloc(size_t size) {
    void *memory = spend_credit(size) ? __real_malloc(size) : NULL;
    return memory ? memory : allocate(size, LEAST_ALIGNMENT);
}

int __wrap_posix_memalign(void **memory, size_t alignment, size_t size) {
    if (spend_credit(size) && __real_posix_memalign(memory, alignment, size) == 0) return 0;
    *memory = allocate(size, alignment > LEAST_ALIGNMENT ? alignment : LEAST_ALIGNMENT);
    return *memory ? 0 : ENOMEM;
}

void *__wrap_aligned_alloc(size_t alignment, size_t size) {
    void *memory = NULL;
    __wrap_posix_memalign(&memory, alignment > LEAST_ALIGNMENT ? alignment : LEAST_ALIGNMENT, size);
    return memory;
}

void *__wrap_calloc(size_t count, size_t element_size) {
    size_t size;
    if (__builtin_mul_overflow(count, element_size, &size)) return __real_calloc(count, element_size);
    void *memory = __wrap_malloc(size);
    return memory ? memset(memory, 0, size) : NULL;
}

void __wrap_free(void *memory) {
    if (is_in_file(memory)) return free_in_file(memory);
    __real_free(memory);
}

void *__wrap_realloc(void *old, size_t size) {
    if (!old) return __wrap_malloc(size);
    if (!is_in_file(old) && spend_credit(size)) {
        void *resized = __real_realloc(old, size);
        if (resized || size == 0) return resized;
    }
    void *memory = allocate(size, LEAST_ALIGNMENT);
    if (!memory) return NULL;
    size_t old_size = malloc_usable_size(old);
    memcpy(memory, old, old_size < size ? old_size : size);
    __wrap_free(old);
    return memory;
}
