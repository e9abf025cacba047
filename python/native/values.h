// Translates between Python's objects and the values of martlet.h.
#pragma once

// The stable ABI of Python 3.10: one wheel serves all later versions.
#define Py_LIMITED_API 0x030A0000
#define PY_SSIZE_T_CLEAN
#include <Python.h>
#include <martlet.h>

// `flatten` and `build` of martlet._codec, for all that is neither a scalar, a list nor a dict.
extern PyObject *flatten_hook;
extern PyObject *build_hook;

// Returns -1 with an exception, or 0. The list `kept` gets all that `value` points to, so another thread may change
// `object` while the GIL is released.
int value_from_object(PyObject *object, martlet_value *value, PyObject *kept);

// Memory that lives as long as the list `kept`; NULL with an exception.
void *kept_memory(size_t byte_count, PyObject *kept);

// Each returns a new reference, or NULL with an exception.
PyObject *object_from_value(const martlet_value *value);
PyObject *tuple_from_values(const martlet_value *values, size_t count);
