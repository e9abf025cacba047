#include "martlet_build_info.h"

#define TEXT_OF(name) #name
#define TEXT(name) TEXT_OF(name)

const char martlet_built_from[] = TEXT(MARTLET_COMMIT);
const int martlet_built_with_invariants = MARTLET_INVARIANTS;
