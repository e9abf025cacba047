// For pthread_getattr_np.
#define _GNU_SOURCE
#include "thread_stack.h"

#include <pthread.h>

int martlet_thread_stack(uintptr_t *lowest, size_t *byte_count) {
    pthread_attr_t attributes;
    int error = pthread_getattr_np(pthread_self(), &attributes);
    if (error != 0) return error;
    void *address = NULL;
    error = pthread_attr_getstack(&attributes, &address, byte_count);
    pthread_attr_destroy(&attributes);
    *lowest = (uintptr_t)address;
    return error;
}
