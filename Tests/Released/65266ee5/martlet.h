// Martlet's C interface: a graph database inside your program. docs/using/c.md is its manual.
//
// - A function that can fail returns NULL, or an error that the caller frees. After an error it has made no object.
// - Text is UTF-8. What the caller passes is copied before the function returns.
// - Threads may share a database. A transaction and a result serve one call at a time, on any thread.
// - Every function checks its arguments, and none unwinds. Only a pointer that dangles cannot be told.
#ifndef MARTLET_H
#define MARTLET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

// MARK: Arrow
// The structures of Apache Arrow's C data and C stream interfaces, with the guards that its specification names.

#ifndef ARROW_C_DATA_INTERFACE
#define ARROW_C_DATA_INTERFACE
#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_NULLABLE 2
#define ARROW_FLAG_MAP_KEYS_SORTED 4

struct ArrowSchema {
    const char *format;
    const char *name;
    const char *metadata;
    int64_t flags;
    int64_t n_children;
    struct ArrowSchema **children;
    struct ArrowSchema *dictionary;
    void (*release)(struct ArrowSchema *);
    void *private_data;
};

struct ArrowArray {
    int64_t length;
    int64_t null_count;
    int64_t offset;
    int64_t n_buffers;
    int64_t n_children;
    const void **buffers;
    struct ArrowArray **children;
    struct ArrowArray *dictionary;
    void (*release)(struct ArrowArray *);
    void *private_data;
};
#endif

#ifndef ARROW_C_STREAM_INTERFACE
#define ARROW_C_STREAM_INTERFACE
struct ArrowArrayStream {
    int (*get_schema)(struct ArrowArrayStream *, struct ArrowSchema *out);
    int (*get_next)(struct ArrowArrayStream *, struct ArrowArray *out);
    const char *(*get_last_error)(struct ArrowArrayStream *);
    void (*release)(struct ArrowArrayStream *);
    void *private_data;
};
#endif

// MARK: Errors

enum {
    MARTLET_CLIENT_ERROR = 1,     // the same call fails again
    MARTLET_TRANSIENT_ERROR = 2,  // nothing was applied, and the same work may succeed later
    MARTLET_DATABASE_ERROR = 3,   // the fault lies in the store or the machine
};

typedef struct martlet_error {
    uint32_t kind;
    const char *code;  // stable, such as "Neo.ClientError.Statement.SyntaxError"
    const char *message;
} martlet_error;

void martlet_error_free(martlet_error *error);

// MARK: Values

enum {
    MARTLET_NULL = 0,
    MARTLET_BOOLEAN = 1,  // `integer` is 0 or 1
    MARTLET_INTEGER = 2,
    MARTLET_FLOAT = 3,
    MARTLET_STRING = 4,  // `count` bytes, without a terminator
    MARTLET_BYTES = 5,
    MARTLET_LIST = 6,  // `count` items
    MARTLET_MAP = 7,   // `count` entries: twice as many items, a string and a value in turn
    // Only as input: a table as a list of maps, one for each row. The caller still releases the stream.
    MARTLET_TABLE = 8,

    // Records. Their `count` items are these fields. Days and seconds count from 1970, and an offset is in seconds.
    MARTLET_DATE = 16,             // days
    MARTLET_LOCAL_TIME = 17,       // nanoseconds
    MARTLET_TIME = 18,             // nanoseconds, offset
    MARTLET_LOCAL_DATE_TIME = 19,  // seconds, nanoseconds
    MARTLET_DATE_TIME = 20,        // seconds in UTC, nanoseconds, offset, zone or null
    MARTLET_DURATION = 21,         // months, days, seconds, nanoseconds
    MARTLET_POINT = 22,            // srid, x, y, z or null
    MARTLET_VECTOR = 23,           // type such as "FLOAT32", coordinates
    // These are no parameters.
    MARTLET_NODE = 24,          // id, labels, properties
    MARTLET_RELATIONSHIP = 25,  // id, type, start, end, properties
    MARTLET_PATH = 26,          // nodes, relationships
};

typedef struct martlet_value {
    uint32_t type;
    size_t count;
    union {
        int64_t integer;
        double real;
        const char *bytes;
        const struct martlet_value *items;
        struct ArrowArrayStream *table;
    };
} martlet_value;

// MARK: Databases

typedef struct martlet_database martlet_database;
typedef struct martlet_transaction martlet_transaction;
typedef struct martlet_result martlet_result;

// Such as "0.4.0".
const char *martlet_version(void);

// Opens the store in a directory, and creates it if that is empty or missing. With a NULL path it lives in memory.
// `settings` is NULL, or "key=value" strings that end with NULL. The keys are the server's.
martlet_error *martlet_open(const char *path, const char *const *settings, martlet_database **database);

// Serves Bolt, HTTP and the web page until the database is closed. A port is 0 if its service is off.
martlet_error *martlet_serve(martlet_database *database, const char *const *settings, int *bolt_port, int *http_port);

// Cancels what runs, rolls back what is open, and closes the store. Other threads may use the database meanwhile.
void martlet_close(martlet_database *database);

// Closes it too. Its transactions and results are freed on their own, before or afterwards.
void martlet_database_free(martlet_database *database);

// MARK: Statements

enum {
    MARTLET_READ_ONLY = 1,  // refuse to write
    MARTLET_STREAM = 2,     // return with the first rows. A statement that only reads stays a few batches ahead
    MARTLET_SURVEY = 4,     // keep no rows, only their types: for the schema of a result that is larger than the memory
    MARTLET_CLASSIC = 8,    // take a statement as Cypher 1.8 if it looks so, as the REST API does
};

// Zero in every field is the default.
typedef struct martlet_options {
    uint32_t flags;
    uint64_t timeout_milliseconds;
    // Is asked every 20 ms by the thread that waits for the work. With true the work is cancelled.
    bool (*is_cancelled)(void *context);
    void *context;
} martlet_options;

// Runs a statement in a transaction of its own, and commits it. After a conflict it runs again.
// `parameters` is NULL or a map. `options` and `result` may be NULL.
martlet_error *martlet_query(martlet_database *database, const char *text, const martlet_value *parameters,
                             const martlet_options *options, martlet_result **result);

// `flags` is 0 or MARTLET_READ_ONLY.
martlet_error *martlet_transaction_begin(martlet_database *database, uint32_t flags, martlet_transaction **transaction);

// After a statement has failed, the transaction is rolled back.
martlet_error *martlet_transaction_query(martlet_transaction *transaction, const char *text,
                                         const martlet_value *parameters, const martlet_options *options,
                                         martlet_result **result);

// Returns when the changes are durable. `options` may be NULL, and can only end the wait for a new constraint.
martlet_error *martlet_transaction_commit(martlet_transaction *transaction, const martlet_options *options);

// Does nothing once the transaction has ended.
martlet_error *martlet_transaction_rollback(martlet_transaction *transaction);

// Rolls it back, unless it has ended.
void martlet_transaction_free(martlet_transaction *transaction);

// MARK: Results

// A list of strings, which lives as long as the result.
const martlet_value *martlet_result_columns(martlet_result *result);

// Gives the values of the next rows, row after row. They live until the next call. At the end `row_count` is 0.
martlet_error *martlet_result_next(martlet_result *result, const martlet_value **values, size_t *row_count);

// A map with the counters of changes, the notifications and the plan, which lives as long as the result.
// NULL until the statement has ended.
const martlet_value *martlet_result_summary(martlet_result *result);

enum {
    MARTLET_EXACT = 1,  // prefer types that lose nothing to those that data frames know
};

// Gives the rows as an Arrow stream, which the caller releases. It may outlive the result.
// `schema` is NULL, or the types to be made. `flags` is 0 or MARTLET_EXACT.
// Of a result with MARTLET_STREAM it takes the rows that are left, and without a schema the first 16 MiB decide the types.
martlet_error *martlet_result_to_arrow(martlet_result *result, const struct ArrowSchema *schema, uint32_t flags,
                                       struct ArrowArrayStream *stream);

// Adds rows that come from elsewhere, so that they get the same Arrow types. A NULL in `*result` makes a new result.
// `columns` is a list of strings, `rows` a list of lists, and `flags` 0 or MARTLET_SURVEY.
martlet_error *martlet_result_add_rows(martlet_result **result, const martlet_value *columns, const martlet_value *rows,
                                       uint32_t flags);

// Ends a statement that still streams, but not its transaction.
// Another thread may read the result meanwhile, and gets an error.
void martlet_result_cancel(martlet_result *result);

// Cancels it too, unless an Arrow stream still reads it.
void martlet_result_free(martlet_result *result);

// MARK: Tables

// Each row is a node, and each column a property, except one that is called ":ID".
typedef struct martlet_node_table {
    struct ArrowArrayStream *rows;
    const char *const *labels;  // NULL, or ends with NULL
    const char *key_column;     // NULL where no relationship names these nodes
    const char *key_space;      // any name: keys are unique among the tables that have the same
} martlet_node_table;

// Each row is a relationship. Two columns hold the keys of its ends, and the others its properties.
typedef struct martlet_relationship_table {
    struct ArrowArrayStream *rows;
    const char *type;
    const char *start_column, *start_space;
    const char *end_column, *end_space;
} martlet_relationship_table;

// Writes a new store without transactions, into a directory that is empty or missing. After an error it is empty.
// The caller still releases the streams. Of `options` only the cancellation applies.
martlet_error *martlet_import(const char *path, const martlet_node_table *nodes, size_t node_table_count,
                              const martlet_relationship_table *relationships, size_t relationship_table_count,
                              const martlet_options *options);

// Reads a table, and names the first column with a value that no property can hold.
// `key_columns` is NULL, or ends with NULL. These columns must be there, and have no null.
martlet_error *martlet_check_table(struct ArrowArrayStream *rows, const char *const *key_columns,
                                   const martlet_options *options);

#ifdef __cplusplus
}
#endif

#endif
