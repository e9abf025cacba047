// martlet._native: the functions of martlet.h for Python. _native.pyi has their signatures.
//
// Each handle is a capsule that frees it. The GIL is released for every call that may wait.
#include "interruption.h"
#include "values.h"

#include <stdlib.h>

static const char database_name[] = "martlet.database";
static const char transaction_name[] = "martlet.transaction";
static const char result_name[] = "martlet.result";
// These two are names of Arrow's PyCapsule interface.
static const char stream_name[] = "arrow_array_stream";
static const char schema_name[] = "arrow_schema";

// `make_error` of martlet.errors.
static PyObject *error_hook;

static const martlet_options interruptible = {.is_cancelled = is_interrupted};

#define WITHOUT_GIL(statement)                      \
    do {                                            \
        PyThreadState *saved = PyEval_SaveThread(); \
        statement;                                  \
        PyEval_RestoreThread(saved);                \
    } while (0)

// MARK: Errors and handles

// Frees the error. Returns true, with an exception, if there was one or the call was interrupted.
static bool has_failed(martlet_error *error) {
    bool was_interrupted = raise_interruption(NULL) < 0;
    if (error && !was_interrupted) {
        PyObject *exception = PyObject_CallFunction(error_hook, "ss", error->code, error->message);
        if (exception) PyErr_SetObject((PyObject *)Py_TYPE(exception), exception);
        Py_XDECREF(exception);
    }
    bool failed = was_interrupted || error != NULL;
    martlet_error_free(error);
    return failed;
}

static PyObject *none_unless(martlet_error *error) { return has_failed(error) ? NULL : Py_NewRef(Py_None); }

static void free_handle(void *handle, const char *name) {
    if (name == database_name) {
        WITHOUT_GIL(martlet_database_free(handle));
    } else if (name == transaction_name) {
        WITHOUT_GIL(martlet_transaction_free(handle));
    } else if (name == result_name) {
        martlet_result_free(handle);
    } else {
        struct ArrowArrayStream *stream = handle;
        if (stream->release) stream->release(stream);
        free(stream);
    }
}

static void free_capsule(PyObject *capsule) {
    const char *name = PyCapsule_GetName(capsule);
    free_handle(PyCapsule_GetPointer(capsule, name), name);
}

// The capsule for what a call has made. An interrupted call may have made it too.
static PyObject *capsule_unless(martlet_error *error, void *handle, const char *name) {
    PyObject *capsule = has_failed(error) ? NULL : PyCapsule_New(handle, name, free_capsule);
    if (!capsule) free_handle(handle, name);
    return capsule;
}

// The strings of a tuple, with NULL at the end. They live as long as the tuple and `kept`.
static const char **texts_from_tuple(PyObject *tuple, PyObject *kept) {
    Py_ssize_t count = PyTuple_Size(tuple);
    const char **texts = count < 0 ? NULL : kept_memory((count + 1) * sizeof *texts, kept);
    if (!texts) return NULL;
    for (Py_ssize_t index = 0; index < count; index++) {
        if (!PyArg_Parse(PyTuple_GetItem(tuple, index), "s", &texts[index])) return NULL;
    }
    texts[count] = NULL;
    return texts;
}

// Defines a function whose body also gets a list, which keeps the memory of its arguments until it returns.
#define KEEPING(name)                                                  \
    static PyObject *name##_body(PyObject *arguments, PyObject *kept); \
    static PyObject *name(PyObject *module, PyObject *arguments) {     \
        PyObject *kept = PyList_New(0);                                \
        PyObject *answer = kept ? name##_body(arguments, kept) : NULL; \
        Py_XDECREF(kept);                                              \
        return answer;                                                 \
    }                                                                  \
    static PyObject *name##_body(PyObject *arguments, PyObject *kept)

static PyObject *set_up(PyObject *module, PyObject *arguments) {
    if (!PyArg_ParseTuple(arguments, "OOOk", &flatten_hook, &build_hook, &error_hook, &main_thread)) return NULL;
    // The hooks stay for the life of the process.
    Py_INCREF(arguments);
    Py_RETURN_NONE;
}

static PyObject *version(PyObject *module, PyObject *unused) { return PyUnicode_FromString(martlet_version()); }

// MARK: Databases

KEEPING(open_database) {
    const char *path;
    PyObject *tuple;
    if (!PyArg_ParseTuple(arguments, "zO", &path, &tuple)) return NULL;
    const char **settings = texts_from_tuple(tuple, kept);
    if (!settings) return NULL;
    martlet_database *database;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_open(path, settings, &database));
    return capsule_unless(error, database, database_name);
}

KEEPING(serve) {
    PyObject *capsule, *tuple;
    if (!PyArg_ParseTuple(arguments, "OO", &capsule, &tuple)) return NULL;
    martlet_database *database = PyCapsule_GetPointer(capsule, database_name);
    const char **settings = database ? texts_from_tuple(tuple, kept) : NULL;
    if (!settings) return NULL;
    int bolt_port, http_port;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_serve(database, settings, &bolt_port, &http_port));
    return has_failed(error) ? NULL : Py_BuildValue("ii", bolt_port, http_port);
}

static PyObject *close_database(PyObject *module, PyObject *capsule) {
    martlet_database *database = PyCapsule_GetPointer(capsule, database_name);
    if (!database) return NULL;
    WITHOUT_GIL(martlet_close(database));
    Py_RETURN_NONE;
}

// MARK: Statements

KEEPING(query) {
    PyObject *capsule, *dict;
    const char *text;
    unsigned long long timeout;
    martlet_options options = interruptible;
    if (!PyArg_ParseTuple(arguments, "OsOIK", &capsule, &text, &dict, &options.flags, &timeout)) return NULL;
    options.timeout_milliseconds = timeout;
    bool is_database = PyCapsule_IsValid(capsule, database_name);
    void *handle = PyCapsule_GetPointer(capsule, is_database ? database_name : transaction_name);
    martlet_value parameters;
    if (!handle || value_from_object(dict, &parameters, kept) < 0) return NULL;
    martlet_result *result;
    martlet_error *error;
    if (is_database) {
        WITHOUT_GIL(error = martlet_query(handle, text, &parameters, &options, &result));
    } else {
        WITHOUT_GIL(error = martlet_transaction_query(handle, text, &parameters, &options, &result));
    }
    return capsule_unless(error, result, result_name);
}

static PyObject *begin(PyObject *module, PyObject *arguments) {
    PyObject *capsule;
    unsigned int flags;
    if (!PyArg_ParseTuple(arguments, "OI", &capsule, &flags)) return NULL;
    martlet_database *database = PyCapsule_GetPointer(capsule, database_name);
    if (!database) return NULL;
    martlet_transaction *transaction;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_transaction_begin(database, flags, &transaction));
    return capsule_unless(error, transaction, transaction_name);
}

static PyObject *commit(PyObject *module, PyObject *capsule) {
    martlet_transaction *transaction = PyCapsule_GetPointer(capsule, transaction_name);
    if (!transaction) return NULL;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_transaction_commit(transaction, &interruptible));
    return none_unless(error);
}

static PyObject *rollback(PyObject *module, PyObject *capsule) {
    martlet_transaction *transaction = PyCapsule_GetPointer(capsule, transaction_name);
    if (!transaction) return NULL;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_transaction_rollback(transaction));
    return none_unless(error);
}

// MARK: Results

static PyObject *columns(PyObject *module, PyObject *capsule) {
    martlet_result *result = PyCapsule_GetPointer(capsule, result_name);
    if (!result) return NULL;
    const martlet_value *names = martlet_result_columns(result);
    return tuple_from_values(names->items, names->count);
}

// The caller must keep other threads from reading the same result: their call would free the values.
static PyObject *next_rows(PyObject *module, PyObject *arguments) {
    PyObject *capsule, *row_class;
    if (!PyArg_ParseTuple(arguments, "OO", &capsule, &row_class)) return NULL;
    martlet_result *result = PyCapsule_GetPointer(capsule, result_name);
    if (!result) return NULL;
    const martlet_value *values;
    size_t row_count;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_result_next(result, &values, &row_count));
    if (has_failed(error)) return NULL;
    size_t column_count = martlet_result_columns(result)->count;
    PyObject *rows = PyList_New((Py_ssize_t)row_count);
    for (size_t index = 0; rows && index < row_count; index++) {
        PyObject *tuple = tuple_from_values(values + index * column_count, column_count);
        PyObject *row = tuple ? PyObject_CallFunctionObjArgs(row_class, tuple, NULL) : NULL;
        Py_XDECREF(tuple);
        if (!row || PyList_SetItem(rows, (Py_ssize_t)index, row) < 0) Py_CLEAR(rows);
    }
    return rows;
}

static PyObject *cancel(PyObject *module, PyObject *capsule) {
    martlet_result *result = PyCapsule_GetPointer(capsule, result_name);
    if (!result) return NULL;
    martlet_result_cancel(result);
    Py_RETURN_NONE;
}

static PyObject *summary(PyObject *module, PyObject *capsule) {
    martlet_result *result = PyCapsule_GetPointer(capsule, result_name);
    if (!result) return NULL;
    const martlet_value *map = martlet_result_summary(result);
    return map ? object_from_value(map) : Py_NewRef(Py_None);
}

static PyObject *to_arrow(PyObject *module, PyObject *arguments) {
    PyObject *capsule, *wanted;
    unsigned int flags;
    if (!PyArg_ParseTuple(arguments, "OOI", &capsule, &wanted, &flags)) return NULL;
    martlet_result *result = PyCapsule_GetPointer(capsule, result_name);
    if (!result) return NULL;
    struct ArrowSchema *schema = wanted == Py_None ? NULL : PyCapsule_GetPointer(wanted, schema_name);
    if (wanted != Py_None && !schema) return NULL;
    struct ArrowArrayStream *stream = malloc(sizeof *stream);
    if (!stream) return PyErr_NoMemory();
    martlet_error *error;
    WITHOUT_GIL(error = martlet_result_to_arrow(result, schema, flags, stream));
    return capsule_unless(error, stream, stream_name);
}

KEEPING(add_rows) {
    PyObject *capsule, *names, *lists;
    unsigned int flags;
    if (!PyArg_ParseTuple(arguments, "OOOI", &capsule, &names, &lists, &flags)) return NULL;
    martlet_result *result = capsule == Py_None ? NULL : PyCapsule_GetPointer(capsule, result_name);
    if (capsule != Py_None && !result) return NULL;
    martlet_value columns, rows;
    if (value_from_object(names, &columns, kept) < 0 || value_from_object(lists, &rows, kept) < 0) return NULL;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_result_add_rows(&result, &columns, &rows, flags));
    if (capsule == Py_None) return capsule_unless(error, result, result_name);
    return has_failed(error) ? NULL : Py_NewRef(capsule);
}

// MARK: Tables

static bool read_node_table(PyObject *tuple, martlet_node_table *table, PyObject *kept) {
    PyObject *capsule, *labels;
    return PyArg_ParseTuple(tuple, "OOzz", &capsule, &labels, &table->key_column, &table->key_space) &&
           (table->rows = PyCapsule_GetPointer(capsule, stream_name)) &&
           (table->labels = texts_from_tuple(labels, kept));
}

static bool read_relationship_table(PyObject *tuple, martlet_relationship_table *table) {
    PyObject *capsule;
    return PyArg_ParseTuple(tuple, "Osssss", &capsule, &table->type, &table->start_column, &table->start_space,
                            &table->end_column, &table->end_space) &&
           (table->rows = PyCapsule_GetPointer(capsule, stream_name));
}

KEEPING(import_tables) {
    const char *path;
    PyObject *node_tuples, *relationship_tuples;
    if (!PyArg_ParseTuple(arguments, "sO!O!", &path, &PyTuple_Type, &node_tuples, &PyTuple_Type,
                          &relationship_tuples)) {
        return NULL;
    }
    Py_ssize_t node_count = PyTuple_Size(node_tuples);
    Py_ssize_t relationship_count = PyTuple_Size(relationship_tuples);
    martlet_node_table *nodes = kept_memory(node_count * sizeof *nodes, kept);
    martlet_relationship_table *relationships = kept_memory(relationship_count * sizeof *relationships, kept);
    if (!nodes || !relationships) return NULL;
    for (Py_ssize_t index = 0; index < node_count; index++) {
        if (!read_node_table(PyTuple_GetItem(node_tuples, index), &nodes[index], kept)) return NULL;
    }
    for (Py_ssize_t index = 0; index < relationship_count; index++) {
        if (!read_relationship_table(PyTuple_GetItem(relationship_tuples, index), &relationships[index])) return NULL;
    }
    martlet_error *error;
    WITHOUT_GIL(error = martlet_import(path, nodes, node_count, relationships, relationship_count, &interruptible));
    return none_unless(error);
}

KEEPING(check_table) {
    PyObject *capsule, *tuple;
    if (!PyArg_ParseTuple(arguments, "OO", &capsule, &tuple)) return NULL;
    struct ArrowArrayStream *rows = PyCapsule_GetPointer(capsule, stream_name);
    const char **key_columns = rows ? texts_from_tuple(tuple, kept) : NULL;
    if (!key_columns) return NULL;
    martlet_error *error;
    WITHOUT_GIL(error = martlet_check_table(rows, key_columns, &interruptible));
    return none_unless(error);
}

// MARK: The module

static PyMethodDef functions[] = {
    {"set_up", set_up, METH_VARARGS, NULL},
    {"version", version, METH_NOARGS, NULL},
    {"open", open_database, METH_VARARGS, NULL},
    {"serve", serve, METH_VARARGS, NULL},
    {"close", close_database, METH_O, NULL},
    {"query", query, METH_VARARGS, NULL},
    {"begin", begin, METH_VARARGS, NULL},
    {"commit", commit, METH_O, NULL},
    {"rollback", rollback, METH_O, NULL},
    {"columns", columns, METH_O, NULL},
    {"next_rows", next_rows, METH_VARARGS, NULL},
    {"cancel", cancel, METH_O, NULL},
    {"summary", summary, METH_O, NULL},
    {"to_arrow", to_arrow, METH_VARARGS, NULL},
    {"add_rows", add_rows, METH_VARARGS, NULL},
    {"import_tables", import_tables, METH_VARARGS, NULL},
    {"check_table", check_table, METH_VARARGS, NULL},
    {NULL, NULL, 0, NULL},
};

static struct PyModuleDef definition = {PyModuleDef_HEAD_INIT, .m_name = "martlet._native", .m_size = -1,
                                        .m_methods = functions};

PyMODINIT_FUNC PyInit__native(void) { return PyModule_Create(&definition); }
