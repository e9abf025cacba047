#include "martlet_build.h"

// CCommit defines it. A program that embeds the database does not have it.
extern const char martlet_built_from[] __attribute__((weak));

const char *martlet_commit(void) { return martlet_built_from ? martlet_built_from : ""; }
