#include "interruption.h"

unsigned long main_thread;

// Only the main thread uses these.
static PyObject *kept_type, *kept_value, *kept_traceback;

bool is_interrupted(void *context) {
    if (PyThread_get_thread_ident() != main_thread) return false;
    PyGILState_STATE state = PyGILState_Ensure();
    if (!kept_type && PyErr_CheckSignals() < 0) {
        PyErr_Fetch(&kept_type, &kept_value, &kept_traceback);
        // Where another library reads an Arrow stream, no function of this module returns that could raise it.
        Py_AddPendingCall(raise_interruption, context);
    }
    PyGILState_Release(state);
    return kept_type != NULL;
}

int raise_interruption(void *context) {
    (void)context;
    if (PyThread_get_thread_ident() != main_thread || !kept_type) return 0;
    PyErr_Restore(kept_type, kept_value, kept_traceback);
    kept_type = kept_value = kept_traceback = NULL;
    return -1;
}
