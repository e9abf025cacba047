#ifndef MARTLET_WEB_ADMIN_H
#define MARTLET_WEB_ADMIN_H

#include <stddef.h>

/// A file of the web administration. It is there as long as the program runs.
struct martlet_web_file {
    /// Where it is below `/webadmin/`, such as `graph/scene.js`.
    const char *_Nonnull path;
    const unsigned char *_Nonnull bytes;
    size_t byte_count;
};

/// The number of files.
size_t martlet_web_file_count(void);

/// One of them; `index` is below their number.
struct martlet_web_file martlet_web_file_at(size_t index);

#endif
