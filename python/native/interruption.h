// Lets Ctrl-C cancel the work that the main thread waits for.
//
// Python runs signal handlers only on the main thread, and only when that has the GIL. So the library's callback takes the
// GIL and runs them. If one raises, the work is cancelled, and the exception is kept until the call has returned.
#pragma once

#include "values.h"

extern unsigned long main_thread;

// For `is_cancelled` of martlet_options. It is called without the GIL, on any thread.
bool is_interrupted(void *context);

// Raises the exception that is kept, and returns -1. Returns 0 without one, and on other threads.
int raise_interruption(void *context);
