// The shared library maps its large blocks by itself, and takes only small ones from its host's allocator.
//
// glibc serves blocks of up to 32 MiB from the heap of the thread that asks, once it has seen one of that size freed. Those
// heaps shrink only at their ends, so they grow to several times what is in use, and stay so after the database is closed.
// The remedy that glibc offers is a setting for the whole process, which is not ours to change.
//
// The linker sends only this library's calls here. No block may therefore be handed to code that would free it by itself.

#define _GNU_SOURCE
#include "large_blocks.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

#define LARGE_SIZE ((size_t)1 << 20)
#define HUGE_PAGE_SIZE ((size_t)2 << 20)
// Every page size is a multiple of it, so every block begins at one.
#define LEAST_PAGE_SIZE ((size_t)4096)
// No machine has so much, and rounding it up cannot overflow.
#define SIZE_LIMIT ((size_t)1 << 60)
// The next query finds these without a fault for each page.
#define KEPT_SIZE_MAXIMUM ((size_t)32 << 20)
#define BUCKET_COUNT 4093

void *__real_malloc(size_t size);
void *__real_realloc(void *memory, size_t size);
int __real_posix_memalign(void **memory, size_t alignment, size_t size);
size_t __real_malloc_usable_size(void *memory);
void __real_free(void *memory);

struct block {
    char *start;
    size_t size;
    struct block *next;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
// The blocks in use, in a hash table with chains.
static struct block *used[BUCKET_COUNT];
// The freed ones, the latest first.
static struct block *kept;
static size_t kept_size;

// The link that leads to a block, or the end of its chain. The caller holds the lock.
static struct block **link_to(const void *start) {
    struct block **link = &used[(uintptr_t)start / LEAST_PAGE_SIZE % BUCKET_COUNT];
    while (*link && (*link)->start != start) link = &(*link)->next;
    return link;
}

// There are four sizes for each doubling, so that a freed block soon fits again.
static size_t size_class(size_t size) {
    size_t step = ((size_t)1 << (63 - __builtin_clzl(size))) / 4;
    return (size + step - 1) / step * step;
}

// A block that can hold a huge page begins at one.
static char *map_block(size_t size) {
    size_t slack = size >= HUGE_PAGE_SIZE ? HUGE_PAGE_SIZE : 0;
    char *mapping = mmap(NULL, size + slack, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mapping == MAP_FAILED) return NULL;
    if (slack == 0) return mapping;
    size_t before = -(uintptr_t)mapping % HUGE_PAGE_SIZE;
    if (before > 0) munmap(mapping, before);
    munmap(mapping + before + size, slack - before);
    return mapping + before;
}

static void unmap_all(struct block *block) {
    while (block) {
        struct block *next = block->next;
        munmap(block->start, block->size);
        __real_free(block);
        block = next;
    }
}

static struct block *take_kept(size_t size) {
    pthread_mutex_lock(&lock);
    struct block **link = &kept;
    while (*link && (*link)->size != size) link = &(*link)->next;
    struct block *block = *link;
    if (block) {
        *link = block->next;
        kept_size -= size;
    }
    pthread_mutex_unlock(&lock);
    return block;
}

// Null where the system has no further mapping. The host's allocator may still have room then.
static void *allocate_large(size_t wanted) {
    if (wanted >= SIZE_LIMIT) return NULL;
    size_t size = size_class(wanted);
    struct block *block = take_kept(size);
    if (!block) {
        block = __real_malloc(sizeof *block);
        if (!block) return NULL;
        *block = (struct block){.start = map_block(size), .size = size};
        if (!block->start) {
            __real_free(block);
            return NULL;
        }
    }
    block->next = NULL;
    pthread_mutex_lock(&lock);
    *link_to(block->start) = block;
    pthread_mutex_unlock(&lock);
    return block->start;
}

static inline bool may_be_block(const void *memory) { return memory && (uintptr_t)memory % LEAST_PAGE_SIZE == 0; }

// 0 for memory of the host's allocator.
static size_t size_of_block(const void *memory) {
    if (!may_be_block(memory)) return 0;
    pthread_mutex_lock(&lock);
    struct block *block = *link_to(memory);
    size_t size = block ? block->size : 0;
    pthread_mutex_unlock(&lock);
    return size;
}

// Cuts off the oldest kept blocks, until the others take at most this size. The caller holds the lock.
static struct block *give_up_kept(size_t size_maximum) {
    struct block **link = &kept;
    kept_size = 0;
    while (*link && kept_size + (*link)->size <= size_maximum) {
        kept_size += (*link)->size;
        link = &(*link)->next;
    }
    struct block *oldest = *link;
    *link = NULL;
    return oldest;
}

// Returns false for memory of the host's allocator.
__attribute__((noinline)) static bool free_block(void *memory) {
    pthread_mutex_lock(&lock);
    struct block **link = link_to(memory);
    struct block *block = *link;
    struct block *surplus = NULL;
    if (block) {
        *link = block->next;
        block->next = kept;
        kept = block;
        surplus = give_up_kept(KEPT_SIZE_MAXIMUM);
    }
    pthread_mutex_unlock(&lock);
    unmap_all(surplus);
    return block != NULL;
}

void martlet_unmap_kept_blocks(void) {
    pthread_mutex_lock(&lock);
    struct block *all = give_up_kept(0);
    pthread_mutex_unlock(&lock);
    unmap_all(all);
}

void *__wrap_malloc(size_t size) {
    void *memory = size >= LARGE_SIZE ? allocate_large(size) : NULL;
    return memory ? memory : __real_malloc(size);
}

int __wrap_posix_memalign(void **memory, size_t alignment, size_t size) {
    bool is_aligned = alignment <= (size >= HUGE_PAGE_SIZE ? HUGE_PAGE_SIZE : LEAST_PAGE_SIZE);
    *memory = size >= LARGE_SIZE && is_aligned ? allocate_large(size) : NULL;
    return *memory ? 0 : __real_posix_memalign(memory, alignment, size);
}

size_t __wrap_malloc_usable_size(void *memory) {
    size_t size = size_of_block(memory);
    return size > 0 ? size : __real_malloc_usable_size(memory);
}

void __wrap_free(void *memory) {
    if (may_be_block(memory) && free_block(memory)) return;
    __real_free(memory);
}

void *__wrap_realloc(void *old, size_t size) {
    if (size < LARGE_SIZE && size_of_block(old) == 0) return __real_realloc(old, size);
    void *memory = __wrap_malloc(size);
    if (!memory || !old) return memory;
    size_t old_size = __wrap_malloc_usable_size(old);
    memcpy(memory, old, old_size < size ? old_size : size);
    __wrap_free(old);
    return memory;
}
