// The queries on the social graph as plain loops over a compressed sparse row: what one thread can do without an engine.
// Benchmarks/bench_cypher and Benchmarks/bench_storage compile it with -O3 -march=native.
//
//     csr DIRECTORY QUERIES    each line of QUERIES is "NAME A B"; prints "NAME A B ANSWER NANOSECONDS" for each
//     csr DIRECTORY rate       prints the rates of scans and walks
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

typedef uint32_t u32;
typedef uint64_t u64;

enum { LONGEST_PATH = 15, ROUND_COUNT = 5 };
static const u64 SEED = 88172645463325252ull;

static u32 node_count, edge_count;
static u32 *offsets, *targets;
static u32 *reverse_offsets, *sources;
static uint8_t *ages;
// A hash table from ids to nodes, with linear probing. No id is 0.
static u32 *slot_ids, *slot_nodes, slot_mask;
// A node is marked while its entry equals `epoch`, so a new epoch clears all marks.
static u32 *marks, *backward_marks, epoch;
// Each has room for all nodes.
static u32 *first_level, *second_level, *spare_level;
static u64 touched_edge_count;

static inline u64 nanoseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000ull + now.tv_nsec;
}

static inline u32 random_node(u64 *state) {
    *state ^= *state << 13;
    *state ^= *state >> 7;
    *state ^= *state << 17;
    return *state % node_count;
}

// Loading

static FILE *open_file(const char *path) {
    FILE *file = fopen(path, "rb");
    if (!file) {
        perror(path);
        exit(1);
    }
    return file;
}

static void *read_file(const char *directory, const char *name) {
    char path[4096];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    FILE *file = open_file(path);
    fseek(file, 0, SEEK_END);
    size_t size = ftell(file);
    rewind(file);
    void *bytes = malloc(size);
    if (fread(bytes, 1, size, file) != size) exit(1);
    fclose(file);
    return bytes;
}

// A counting sort of the edges by their targets.
static void build_reverse(void) {
    reverse_offsets = calloc(node_count + 2, sizeof(u32));
    sources = malloc(edge_count * sizeof(u32));
    for (u32 edge = 0; edge < edge_count; edge++) reverse_offsets[targets[edge] + 1]++;
    for (u32 node = 0; node < node_count; node++) reverse_offsets[node + 1] += reverse_offsets[node];
    u32 *next = malloc(node_count * sizeof(u32));
    memcpy(next, reverse_offsets, node_count * sizeof(u32));
    for (u32 node = 0; node < node_count; node++) {
        for (u32 edge = offsets[node]; edge < offsets[node + 1]; edge++) sources[next[targets[edge]]++] = node;
    }
}

static inline u32 first_slot(u32 id) { return (id * 2654435769u) >> 7 & slot_mask; }

static void build_index(void) {
    u32 slot_count = 1;
    while (slot_count < 2 * node_count) slot_count <<= 1;
    slot_ids = calloc(slot_count, sizeof(u32));
    slot_nodes = calloc(slot_count, sizeof(u32));
    slot_mask = slot_count - 1;
    for (u32 node = 0; node < node_count; node++) {
        u32 slot = first_slot(node + 1);
        while (slot_ids[slot]) slot = (slot + 1) & slot_mask;
        slot_ids[slot] = node + 1;
        slot_nodes[slot] = node;
    }
}

static void load(const char *directory) {
    u32 *words = read_file(directory, "csr.bin");
    node_count = words[0];
    edge_count = words[1];
    offsets = words + 2;
    targets = offsets + node_count + 1;
    ages = read_file(directory, "nodes.bin");
    build_reverse();
    marks = calloc(node_count, sizeof(u32));
    backward_marks = calloc(node_count, sizeof(u32));
    first_level = malloc((node_count + 1) * sizeof(u32));
    second_level = malloc((node_count + 1) * sizeof(u32));
    spare_level = malloc(node_count * sizeof(u32));
    build_index();
}

// Queries

static inline u32 find(u32 id) {
    u32 slot = first_slot(id);
    while (slot_ids[slot] != id) {
        if (!slot_ids[slot]) return ~0u;
        slot = (slot + 1) & slot_mask;
    }
    return slot_nodes[slot];
}

static inline u64 sum_friend_ids(u32 node) {
    u64 sum = 0;
    for (u32 edge = offsets[node]; edge < offsets[node + 1]; edge++) sum += targets[edge] + 1;
    return sum;
}

// The distinct nodes at the end of a walk of exactly so many steps.
static u32 count_ends(u32 start, int step_count) {
    u32 *level = first_level;
    u32 *next = second_level;
    u32 size = 1;
    level[0] = start;
    for (int step = 0; step < step_count; step++) {
        u32 next_size = 0;
        epoch++;
        for (u32 index = 0; index < size; index++) {
            u32 node = level[index];
            u32 end = offsets[node + 1];
            touched_edge_count += end - offsets[node];
            for (u32 edge = offsets[node]; edge < end; edge++) {
                u32 target = targets[edge];
                if (marks[target] != epoch) {
                    marks[target] = epoch;
                    next[next_size++] = target;
                }
            }
        }
        u32 *used = level;
        level = next;
        next = used;
        size = next_size;
    }
    return size;
}

// One half of a search from both ends.
typedef struct {
    u32 *offsets, *neighbours, *marks, *level, size;
} Side;

// Replaces the side's level by the next one. True if it meets the other side instead.
static inline int advance(Side *side, const u32 *other_marks) {
    u32 next_size = 0;
    for (u32 index = 0; index < side->size; index++) {
        for (u32 edge = side->offsets[side->level[index]]; edge < side->offsets[side->level[index] + 1]; edge++) {
            u32 neighbour = side->neighbours[edge];
            if (other_marks[neighbour] == epoch) return 1;
            if (side->marks[neighbour] != epoch) {
                side->marks[neighbour] = epoch;
                spare_level[next_size++] = neighbour;
            }
        }
    }
    memcpy(side->level, spare_level, next_size * sizeof(u32));
    side->size = next_size;
    return 0;
}

// The length of the shortest directed path, or -1.
static int distance(u32 start, u32 end) {
    if (start == end) return 0;
    Side forward = {offsets, targets, marks, first_level, 1};
    Side backward = {reverse_offsets, sources, backward_marks, second_level, 1};
    epoch++;
    forward.level[0] = start;
    forward.marks[start] = epoch;
    backward.level[0] = end;
    backward.marks[end] = epoch;
    for (int length = 1; forward.size && backward.size && length <= LONGEST_PATH; length++) {
        int has_met = forward.size <= backward.size ? advance(&forward, backward_marks) : advance(&backward, marks);
        if (has_met) return length;
    }
    return -1;
}

static inline long age_checksum(void) {
    u32 histogram[256] = {0};
    for (u32 node = 0; node < node_count; node++) histogram[ages[node]]++;
    long checksum = 0;
    for (int age = 0; age < 256; age++) checksum += (long)age * histogram[age] * (histogram[age] % 97);
    return checksum;
}

// Merges two sorted lists, without branches.
static u64 count_common_friends(u32 one, u32 other) {
    u32 left = offsets[one], left_end = offsets[one + 1];
    u32 right = offsets[other], right_end = offsets[other + 1];
    u64 count = 0;
    while (left < left_end && right < right_end) {
        u32 left_friend = targets[left];
        u32 right_friend = targets[right];
        count += left_friend == right_friend;
        left += left_friend <= right_friend;
        right += right_friend <= left_friend;
    }
    return count;
}

static u64 count_triangles(u32 node) {
    u64 count = 0;
    epoch++;
    for (u32 edge = offsets[node]; edge < offsets[node + 1]; edge++) marks[targets[edge]] = epoch;
    for (u32 edge = offsets[node]; edge < offsets[node + 1]; edge++) {
        u32 friend = targets[edge];
        for (u32 next = offsets[friend]; next < offsets[friend + 1]; next++) count += marks[targets[next]] == epoch;
    }
    return count;
}

static inline long answer(const char *name, long first_id, long second_id) {
    if (!strcmp(name, "W2")) return ages[find(first_id)];
    if (!strcmp(name, "W3")) return sum_friend_ids(find(first_id));
    if (!strcmp(name, "W4")) return count_ends(find(first_id), 2);
    if (!strcmp(name, "W5")) return count_ends(find(first_id), 3);
    if (!strcmp(name, "W5d")) return count_ends(find(first_id), 4);
    if (!strcmp(name, "W6")) return distance(find(first_id), find(second_id));
    if (!strcmp(name, "W7")) return age_checksum();
    if (!strcmp(name, "W8")) return count_common_friends(find(first_id), find(second_id));
    if (!strcmp(name, "W8t")) return count_triangles(find(first_id));
    fprintf(stderr, "there is no query %s\n", name);
    exit(1);
}

static void answer_all(const char *path) {
    FILE *queries = open_file(path);
    char name[9];
    long first_id, second_id;
    while (fscanf(queries, "%8s %ld %ld", name, &first_id, &second_id) == 3) {
        u64 began = nanoseconds();
        long result = answer(name, first_id, second_id);
        u64 spent = nanoseconds() - began;
        printf("%s %ld %ld %ld %lu\n", name, first_id, second_id, result, spent);
    }
}

// Rates. Each prints a sum, so that the compiler keeps the loop.

static void time_scan(void) {
    u64 began = nanoseconds();
    u64 sum = 0;
    for (u32 edge = 0; edge < edge_count; edge++) sum += targets[edge];
    u64 spent = nanoseconds() - began;
    printf("seq_scan_sum Medges/s %.0f (%lu)\n", edge_count * 1e3 / spent, sum);
}

static void time_scan_of_ages(void) {
    u64 began = nanoseconds();
    u64 sum = 0;
    for (u32 edge = 0; edge < edge_count; edge++) sum += ages[targets[edge]];
    u64 spent = nanoseconds() - began;
    printf("seq_scan_gather_age Medges/s %.0f (%lu)\n", edge_count * 1e3 / spent, sum);
}

static void time_single_steps(int start_count) {
    u64 began = nanoseconds();
    u64 sum = 0, touched = 0, state = SEED;
    for (int start = 0; start < start_count; start++) {
        u32 node = random_node(&state);
        for (u32 edge = offsets[node]; edge < offsets[node + 1]; edge++) sum += targets[edge];
        touched += offsets[node + 1] - offsets[node];
    }
    double spent = nanoseconds() - began;
    printf("1hop_random Medges/s %.0f ns/start %.1f (%lu)\n", touched * 1e3 / spent, spent / start_count, sum);
}

static void time_walks(int step_count, int start_count) {
    u64 sum = 0, state = SEED;
    touched_edge_count = 0;
    u64 began = nanoseconds();
    for (int start = 0; start < start_count; start++) sum += count_ends(random_node(&state), step_count);
    double spent = nanoseconds() - began;
    printf("%dhop_distinct random Medges/s %.0f us/start %.2f mean_edges %.0f (%lu)\n", step_count,
           touched_edge_count * 1e3 / spent, spent / 1e3 / start_count, (double)touched_edge_count / start_count, sum);
}

static void print_rates(void) {
    for (int round = 0; round < ROUND_COUNT; round++) time_scan();
    for (int round = 0; round < ROUND_COUNT; round++) time_scan_of_ages();
    for (int round = 0; round < ROUND_COUNT; round++) time_single_steps(2000000);
    for (int round = 0; round < ROUND_COUNT; round++) time_walks(2, 20000);
    for (int round = 0; round < ROUND_COUNT; round++) time_walks(3, 1000);
    for (int round = 0; round < ROUND_COUNT; round++) time_walks(4, 200);
}

int main(int count, char **words) {
    if (count != 3) {
        fprintf(stderr, "usage: csr DIRECTORY QUERIES, or csr DIRECTORY rate\n");
        return 2;
    }
    load(words[1]);
    if (!strcmp(words[2], "rate")) {
        print_rates();
    } else {
        answer_all(words[2]);
    }
    return 0;
}
