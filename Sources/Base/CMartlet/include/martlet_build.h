#ifndef MARTLET_BUILD_H
#define MARTLET_BUILD_H

/// The commit that the program was built from; empty where that is not known.
const char *_Nonnull martlet_commit(void);

/// Whether the program was built with MARTLET_INVARIANTS=1.
int martlet_checks_invariants(void);

#endif
