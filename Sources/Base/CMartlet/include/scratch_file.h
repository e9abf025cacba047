#ifndef MARTLET_SCRATCH_FILE_H
#define MARTLET_SCRATCH_FILE_H

#include <stdbool.h>
#include <stddef.h>

/// Makes a file without a name on the disk of a directory, reserves its space, and maps it for writing.
/// Returns 0, or the number of the error. The file ends with the mapping.
int martlet_map_scratch_file(const char *directory, size_t size, void **start);

/// Whether the files of a directory are kept in memory, as on a tmpfs.
bool martlet_is_in_memory(const char *directory);

#endif
