#include "martlet_build.h"

// CBuildInfo defines these. A program that embeds the database does not have them.
extern const char martlet_built_from[] __attribute__((weak));
extern const int martlet_built_with_invariants __attribute__((weak));

const char *martlet_commit(void) { return martlet_built_from ? martlet_built_from : ""; }

int martlet_checks_invariants(void) { return &martlet_built_with_invariants && martlet_built_with_invariants; }
