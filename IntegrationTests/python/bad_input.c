// Gives the C interface what it must refuse: first by hand, and then seeded random values and Arrow arrays.
#include <martlet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void expect(martlet_error *error, const char *text, int line) {
    if (text ? !error || !(strstr(error->code, text) || strstr(error->message, text)) : error != NULL) {
        printf("line %d: expected %s, got %s\n", line, text ? text : "success", error ? error->message : "success");
        exit(1);
    }
    martlet_error_free(error);
}
#define FAILS(call, text) expect(call, text, __LINE__)
#define SUCCEEDS(call) expect(call, NULL, __LINE__)

static martlet_database *database;

static martlet_error *pass(martlet_value value, martlet_result **result) {
    martlet_value entry[] = {{MARTLET_STRING, 1, .bytes = "x"}, value};
    return martlet_query(database, "RETURN $x", &(martlet_value){MARTLET_MAP, 1, .items = entry}, NULL, result);
}

static bool cancel_at_third_call(void *count) { return ++*(int *)count >= 3; }

static void by_hand(void) {
    martlet_database *other = database;
    martlet_result *result = NULL;
    martlet_transaction *transaction;
    FAILS(martlet_open(NULL, NULL, NULL), "NULL");
    FAILS(martlet_open("\xff", NULL, &other), "UTF-8");
    FAILS(martlet_open(NULL, (const char *[]){"no equals sign", NULL}, &other), "key=value");
    FAILS(martlet_query(other, "RETURN 1", NULL, NULL, NULL), "the database must not be NULL");
    FAILS(martlet_query(database, NULL, NULL, NULL, NULL), "NULL");
    FAILS(martlet_query(database, "RETURN '\xc3'", NULL, NULL, NULL), "UTF-8");
    FAILS(martlet_query(database, "RETURN 1", &(martlet_value){.type = MARTLET_LIST}, NULL, NULL), "map");
    FAILS(martlet_query(database, "RETURN 1", NULL, &(martlet_options){.flags = 64}, NULL), "flags");
    SUCCEEDS(martlet_query(database, "RETURN 2", NULL, &(martlet_options){.timeout_milliseconds = UINT64_MAX}, NULL));
    FAILS(pass((martlet_value){.type = 99}, NULL), "no type");
    FAILS(pass((martlet_value){MARTLET_STRING, 3, .bytes = NULL}, NULL), "NULL");
    FAILS(pass((martlet_value){MARTLET_MAP, SIZE_MAX, .bytes = ""}, NULL), "count");
    FAILS(pass((martlet_value){.type = MARTLET_TABLE}, NULL), "NULL");
    FAILS(pass((martlet_value){MARTLET_TABLE, 0, .table = &(struct ArrowArrayStream){0}}, NULL), "released");
    martlet_value itself = {MARTLET_LIST, 1, .items = &itself};
    FAILS(pass(itself, NULL), "nested");
    FAILS(martlet_result_next(NULL, NULL, NULL), "NULL");
    FAILS(martlet_result_to_arrow(NULL, NULL, 0, &(struct ArrowArrayStream){0}), "NULL");
    FAILS(martlet_result_add_rows(&result, NULL, &itself, 0), "nested");
    FAILS(martlet_transaction_commit(NULL, NULL), "NULL");
    FAILS(martlet_import("store", NULL, 1, NULL, 0, NULL), "no 1 tables");
    FAILS(martlet_import("store", &(martlet_node_table){0}, 1, NULL, 0, NULL), "NULL");
    FAILS(martlet_check_table(NULL, NULL, NULL), "NULL");
    if (result || martlet_result_columns(NULL) || martlet_result_summary(NULL)) exit(1);
    martlet_close(NULL), martlet_database_free(NULL), martlet_transaction_free(NULL);
    martlet_result_cancel(NULL), martlet_result_free(NULL), martlet_error_free(NULL);

    int count = 0;
    martlet_options cancelling = {.is_cancelled = cancel_at_third_call, .context = &count};
    const char *endless =
        "UNWIND range(1, 100000000) AS a UNWIND range(1, 100000000) AS b WITH a WHERE rand() > 2 RETURN a";
    SUCCEEDS(martlet_transaction_begin(database, 0, &transaction));
    FAILS(martlet_transaction_query(transaction, endless, NULL, &cancelling, NULL), "Cancelled");
    FAILS(martlet_transaction_commit(transaction, NULL), "rolled back");
    martlet_transaction_free(transaction);
}

// MARK: Random input

static uint64_t state = 1;

static uint64_t below(uint64_t bound) {
    state = state * 6364136223846793005u + 1442695040888963407u;
    return (state >> 33) % bound;
}

#define ONE_OF(array) array[below(sizeof array / sizeof *array)]

static int64_t edge(void) {
    static const int64_t edges[] = {
        0, 1, -1, 2, 7203, 4326, 64800, 999999999, 86400000000000, INT32_MAX, INT32_MIN, INT64_MAX, INT64_MIN};
    return ONE_OF(edges);
}

static martlet_value pool[4096];
static size_t used_count;

static martlet_value random_value(int depth) {
    static const char *texts[] = {"", "a", "FLOAT32", "INTEGER8", "Europe/Berlin", "Nowhere", "\xff"};
    static const size_t field_counts[] = {1, 1, 2, 2, 4, 4, 4, 2, 3, 5, 2};
    uint32_t type = depth > 2 || (depth > 0 && below(4)) ? (below(2) ? MARTLET_INTEGER : below(6))
                    : below(4)                           ? 16 + below(11)
                                                         : 6 + below(2);
    const char *text = ONE_OF(texts);
    if (type == MARTLET_STRING || type == MARTLET_BYTES) return (martlet_value){type, strlen(text), .bytes = text};
    if (type < MARTLET_LIST) return (martlet_value){type, 0, .integer = edge()};
    size_t count = type >= MARTLET_DATE && below(9) ? field_counts[type - MARTLET_DATE] : below(3);
    martlet_value *items = &pool[used_count];
    used_count += 2 * count;
    for (size_t index = 0; index < 2 * count; index++) items[index] = random_value(depth + 1);
    return (martlet_value){type, count, .items = items};
}

static void drain(martlet_result *result) {
    struct ArrowArrayStream stream;
    struct ArrowArray array;
    const martlet_value *values;
    size_t row_count;
    SUCCEEDS(martlet_result_next(result, &values, &row_count));
    SUCCEEDS(martlet_result_to_arrow(result, NULL, (uint32_t)below(2), &stream));
    martlet_result_free(result);
    while (stream.get_next(&stream, &array) == 0 && array.release) array.release(&array);
    stream.release(&stream);
}

static void random_values(void) {
    int accepted_count = 0;
    for (int round = 0; round < 20000; round++) {
        used_count = 0;
        martlet_value values[] = {random_value(0), random_value(0)};
        martlet_result *result = NULL;
        martlet_error_free(pass(values[0], &result));
        accepted_count += result != NULL;
        if (result) drain(result);
        // These rows are not checked as parameters are, and still must not trap on their way to Arrow.
        martlet_value rows[] = {{MARTLET_LIST, 1, .items = &values[0]}, {MARTLET_LIST, 1, .items = &values[1]}};
        martlet_value columns = {MARTLET_LIST, 1, .items = &(martlet_value){MARTLET_STRING, 1, .bytes = "x"}};
        result = NULL;
        martlet_error_free(
            martlet_result_add_rows(&result, &columns, &(martlet_value){MARTLET_LIST, 2, .items = rows}, 0));
        if (result) drain(result);
    }
    if (accepted_count < 1000) exit(2);
}

// A table with one column. Its buffers are real and large enough, but what describes them is random.
enum { DEPTH = 4 };
static struct ArrowSchema schemas[DEPTH], *schema_children[DEPTH][2];
static struct ArrowArray arrays[DEPTH], *array_children[DEPTH][2];
static const void *buffers[DEPTH][4];
static int64_t words[64];
static const int64_t zeros[64];

static void release_schema(struct ArrowSchema *schema) { schema->release = NULL; }
static void release_array(struct ArrowArray *array) { array->release = NULL; }
static void release_stream(struct ArrowArrayStream *stream) { stream->release = NULL; }
static int get_schema(struct ArrowArrayStream *stream, struct ArrowSchema *out) {
    return (void)stream, *out = schemas[0], 0;
}
static int get_next(struct ArrowArrayStream *stream, struct ArrowArray *out) {
    (void)stream;
    *out = arrays[0];
    arrays[0].release = NULL;
    return 0;
}

static void random_tables(void) {
    static const char *numbers[] = {"n",
                                    "b",
                                    "c",
                                    "L",
                                    "e",
                                    "g",
                                    "tdD",
                                    "tdm",
                                    "tts",
                                    "ttn",
                                    "tss:",
                                    "tsn:Europe/Berlin",
                                    "tss:Europe/Berlin",
                                    "tsu:+01:00",
                                    "tsm:x",
                                    "tDs",
                                    "tDn",
                                    "tin",
                                    "w:3",
                                    "w:0"};
    static const char *others[] = {"u",  "U",    "vu",   "z",     "+l",    "+L", "+s",
                                   "+m", "+w:2", "+w:0", "+w:-1", "d:1,1", "",   "+us:"};
    int accepted_count = 0;
    for (int round = 0; round < 20000; round++) {
        for (size_t index = 0; index < 64; index++) words[index] = edge();
        for (int level = DEPTH - 1; level >= 0; level--) {
            bool has_numbers = below(2);
            const char *format = level == 0 ? "+s" : has_numbers ? ONE_OF(numbers) : ONE_OF(others);
            int child_count = level + 1 < DEPTH && (level == 0 || (format[0] == '+') != !below(9));
            schema_children[level][0] = child_count && below(50) ? &schemas[level + 1] : NULL;
            array_children[level][0] = child_count && below(50) ? &arrays[level + 1] : NULL;
            // The offsets of strings are trusted, because the interface does not say how long their bytes are.
            const void *content = has_numbers || format[0] == '+' ? words : zeros;
            for (int index = 0; index < 4; index++) buffers[level][index] = below(9) ? content : NULL;
            schemas[level] = (struct ArrowSchema){
                format, "x", NULL, 2, child_count, schema_children[level], NULL, release_schema, NULL};
            arrays[level] = (struct ArrowArray){below(20) ? (level ? 8 : 2) : -1,
                                                -(int64_t)below(2) * (level > 0),
                                                below(3),
                                                below(9) ? 3 : below(5),
                                                child_count,
                                                below(50) ? buffers[level] : NULL,
                                                array_children[level],
                                                NULL,
                                                release_array,
                                                NULL};
            if (level > 0 && level + 1 < DEPTH && !below(9))
                schemas[level].dictionary = &schemas[level + 1],
                arrays[level].dictionary = below(9) ? &arrays[level + 1] : NULL;
        }
        struct ArrowArrayStream stream = {get_schema, get_next, NULL, release_stream, NULL};
        martlet_result *result = NULL;
        martlet_error_free(pass((martlet_value){MARTLET_TABLE, 0, .table = &stream}, &result));
        accepted_count += result != NULL;
        if (result) drain(result);
    }
    if (accepted_count < 1000) exit(3);
}

int main(void) {
    SUCCEEDS(martlet_open(NULL, NULL, &database));
    by_hand();
    random_values();
    random_tables();

    // What is left may outlive the database.
    martlet_transaction *transaction;
    martlet_result *result;
    SUCCEEDS(martlet_transaction_begin(database, 0, &transaction));
    SUCCEEDS(martlet_transaction_query(transaction, "CREATE (n) RETURN n", NULL, NULL, &result));
    martlet_database_free(database);
    FAILS(martlet_transaction_commit(transaction, NULL), "DatabaseClosed");
    martlet_transaction_free(transaction);
    drain(result);
    puts("done");
}
