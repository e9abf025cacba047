#include "martlet_commit.h"

#ifndef MARTLET_COMMIT
#define MARTLET_COMMIT
#endif
#define TEXT_OF(name) #name
#define TEXT(name) TEXT_OF(name)

const char martlet_built_from[] = TEXT(MARTLET_COMMIT);
