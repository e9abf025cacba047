#ifndef MARTLET_THREAD_STACK_H
#define MARTLET_THREAD_STACK_H

#include <stddef.h>
#include <stdint.h>

/// Finds the stack of the calling thread. Returns 0, or an error number when the system does not know it.
int martlet_thread_stack(uintptr_t *lowest, size_t *byte_count);

#endif
