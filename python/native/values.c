#include "values.h"

PyObject *flatten_hook;
PyObject *build_hook;

// MARK: From Python

// Takes a new reference, and gives it to the list. Returns a borrowed one, or NULL.
static PyObject *keep(PyObject *object, PyObject *kept) {
    if (!object) return NULL;
    int status = PyList_Append(kept, object);
    Py_DECREF(object);
    return status < 0 ? NULL : object;
}

void *kept_memory(size_t byte_count, PyObject *kept) {
    PyObject *block = keep(PyBytes_FromStringAndSize(NULL, (Py_ssize_t)byte_count), kept);
    return block ? PyBytes_AsString(block) : NULL;
}

static int items_from_sequence(PyObject *sequence, uint32_t type, martlet_value *value, PyObject *kept) {
    PyObject *tuple = keep(PySequence_Tuple(sequence), kept);
    if (!tuple) return -1;
    Py_ssize_t count = PyTuple_Size(tuple);
    martlet_value *items = kept_memory(count * sizeof *items, kept);
    if (!items) return -1;
    for (Py_ssize_t index = 0; index < count; index++) {
        if (value_from_object(PyTuple_GetItem(tuple, index), &items[index], kept) < 0) return -1;
    }
    *value = (martlet_value){.type = type, .count = count, .items = items};
    return 0;
}

static int map_from_dict(PyObject *dict, martlet_value *value, PyObject *kept) {
    PyObject *copy = keep(PyDict_Copy(dict), kept);
    if (!copy) return -1;
    Py_ssize_t count = PyDict_Size(copy);
    martlet_value *items = kept_memory(2 * count * sizeof *items, kept);
    if (!items) return -1;
    *value = (martlet_value){.type = MARTLET_MAP, .count = count, .items = items};
    PyObject *key, *entry;
    for (Py_ssize_t position = 0; PyDict_Next(copy, &position, &key, &entry); items += 2) {
        if (!PyUnicode_Check(key)) {
            PyErr_Format(PyExc_TypeError, "the key of a map must be a str, not %R", key);
            return -1;
        }
        if (value_from_object(key, &items[0], kept) < 0 || value_from_object(entry, &items[1], kept) < 0) return -1;
    }
    return 0;
}

// The hook gives a type and a tuple of fields, MARTLET_TABLE and a capsule, or MARTLET_NULL and a plainer object.
static int value_by_hook(PyObject *object, martlet_value *value, PyObject *kept) {
    PyObject *flat = keep(PyObject_CallFunctionObjArgs(flatten_hook, object, NULL), kept);
    unsigned int type;
    PyObject *content;
    if (!flat || !PyArg_ParseTuple(flat, "IO", &type, &content)) return -1;
    if (type == MARTLET_NULL) return value_from_object(content, value, kept);
    if (type != MARTLET_TABLE) return items_from_sequence(content, type, value, kept);
    *value = (martlet_value){.type = type, .table = PyCapsule_GetPointer(content, "arrow_array_stream")};
    return value->table ? 0 : -1;
}

static int value_from_container(PyObject *object, martlet_value *value, PyObject *kept) {
    // A subclass may be something else altogether, as the driver's points are.
    if (PyList_CheckExact(object) || PyTuple_CheckExact(object)) {
        return items_from_sequence(object, MARTLET_LIST, value, kept);
    }
    return PyDict_CheckExact(object) ? map_from_dict(object, value, kept) : value_by_hook(object, value, kept);
}

int value_from_object(PyObject *object, martlet_value *value, PyObject *kept) {
    if (object == Py_None) {
        *value = (martlet_value){.type = MARTLET_NULL};
    } else if (PyBool_Check(object)) {
        *value = (martlet_value){.type = MARTLET_BOOLEAN, .integer = object == Py_True};
    } else if (PyLong_Check(object)) {
        int overflow;
        *value = (martlet_value){.type = MARTLET_INTEGER, .integer = PyLong_AsLongLongAndOverflow(object, &overflow)};
        if (overflow) {
            PyErr_SetString(PyExc_OverflowError, "an integer has more than 64 bits: pass it as a float or a str");
            return -1;
        }
    } else if (PyFloat_Check(object)) {
        *value = (martlet_value){.type = MARTLET_FLOAT, .real = PyFloat_AsDouble(object)};
    } else if (PyUnicode_Check(object)) {
        Py_ssize_t count;
        const char *bytes = PyUnicode_AsUTF8AndSize(object, &count);
        if (!bytes) return -1;
        *value = (martlet_value){.type = MARTLET_STRING, .count = count, .bytes = bytes};
    } else if (PyBytes_Check(object)) {
        *value =
            (martlet_value){.type = MARTLET_BYTES, .count = PyBytes_Size(object), .bytes = PyBytes_AsString(object)};
    } else {
        if (Py_EnterRecursiveCall(" while reading a parameter")) return -1;
        int status = value_from_container(object, value, kept);
        Py_LeaveRecursiveCall();
        return status;
    }
    return 0;
}

// MARK: To Python

// Fills a new list or tuple with its `set`, which takes the reference to an item.
static PyObject *filled(PyObject *sequence, int (*set)(PyObject *, Py_ssize_t, PyObject *), const martlet_value *values,
                        size_t count) {
    for (size_t index = 0; sequence && index < count; index++) {
        PyObject *item = object_from_value(&values[index]);
        if (!item || set(sequence, (Py_ssize_t)index, item) < 0) Py_CLEAR(sequence);
    }
    return sequence;
}

PyObject *tuple_from_values(const martlet_value *values, size_t count) {
    return filled(PyTuple_New((Py_ssize_t)count), PyTuple_SetItem, values, count);
}

static PyObject *dict_from_map(const martlet_value *map) {
    PyObject *dict = PyDict_New();
    for (size_t index = 0; dict && index < map->count; index++) {
        PyObject *key = object_from_value(&map->items[2 * index]);
        PyObject *entry = key ? object_from_value(&map->items[2 * index + 1]) : NULL;
        if (!entry || PyDict_SetItem(dict, key, entry) < 0) Py_CLEAR(dict);
        Py_XDECREF(key);
        Py_XDECREF(entry);
    }
    return dict;
}

static PyObject *object_from_container(const martlet_value *value) {
    if (value->type == MARTLET_MAP) return dict_from_map(value);
    if (value->type == MARTLET_LIST) {
        return filled(PyList_New((Py_ssize_t)value->count), PyList_SetItem, value->items, value->count);
    }
    PyObject *fields = tuple_from_values(value->items, value->count);
    return fields ? PyObject_CallFunction(build_hook, "IN", value->type, fields) : NULL;
}

PyObject *object_from_value(const martlet_value *value) {
    switch (value->type) {
    case MARTLET_NULL: Py_RETURN_NONE;
    case MARTLET_BOOLEAN: return PyBool_FromLong(value->integer != 0);
    case MARTLET_INTEGER: return PyLong_FromLongLong(value->integer);
    case MARTLET_FLOAT: return PyFloat_FromDouble(value->real);
    case MARTLET_STRING: return PyUnicode_DecodeUTF8(value->bytes, (Py_ssize_t)value->count, NULL);
    case MARTLET_BYTES: return PyBytes_FromStringAndSize(value->bytes, (Py_ssize_t)value->count);
    }
    if (Py_EnterRecursiveCall(" while reading a result")) return NULL;
    PyObject *object = object_from_container(value);
    Py_LeaveRecursiveCall();
    return object;
}
