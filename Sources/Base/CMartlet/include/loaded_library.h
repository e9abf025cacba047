#ifndef MARTLET_LOADED_LIBRARY_H
#define MARTLET_LOADED_LIBRARY_H

#include <stdint.h>

/// A checksum of the code and the constants of the loaded library that exports a function; 0 if none does.
///
/// It reads memory, because an update may have replaced the file since it was loaded.
uint32_t martlet_checksum_of_library(const char *_Nonnull function);

#endif
