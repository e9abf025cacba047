#ifndef MARTLET_ALLOCATOR_H
#define MARTLET_ALLOCATOR_H

// Linking this module makes jemalloc the program's allocator. It has nothing to call.

#endif
