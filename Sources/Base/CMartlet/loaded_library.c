// For dl_iterate_phdr and RTLD_DEFAULT.
#define _GNU_SOURCE
#include "loaded_library.h"

#include <dlfcn.h>
#include <link.h>
#include <stdbool.h>

// FNV-1a.
static const uint32_t offset_basis = 2166136261u;
static const uint32_t prime = 16777619u;

struct search {
    uintptr_t address;
    uint32_t checksum;
};

static bool contains(const struct dl_phdr_info *library, uintptr_t address) {
    for (int index = 0; index < library->dlpi_phnum; index++) {
        const ElfW(Phdr) *segment = &library->dlpi_phdr[index];
        uintptr_t start = library->dlpi_addr + segment->p_vaddr;
        if (segment->p_type == PT_LOAD && address - start < segment->p_memsz) return true;
    }
    return false;
}

static int visit(struct dl_phdr_info *library, size_t size, void *context) {
    (void)size;
    struct search *search = context;
    if (!contains(library, search->address)) return 0;
    search->checksum = offset_basis;
    for (int index = 0; index < library->dlpi_phnum; index++) {
        const ElfW(Phdr) *segment = &library->dlpi_phdr[index];
        // Writable segments hold addresses, which differ from run to run.
        if (segment->p_type != PT_LOAD || (segment->p_flags & (PF_R | PF_W)) != PF_R) continue;
        const uint8_t *bytes = (const uint8_t *)(library->dlpi_addr + segment->p_vaddr);
        for (size_t offset = 0; offset < segment->p_filesz; offset++) {
            search->checksum = (search->checksum ^ bytes[offset]) * prime;
        }
    }
    return 1;
}

uint32_t martlet_checksum_of_library(const char *function) {
    struct search search = {.address = (uintptr_t)dlsym(RTLD_DEFAULT, function)};
    if (search.address != 0) dl_iterate_phdr(visit, &search);
    return search.checksum;
}
