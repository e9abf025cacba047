// Plain loops over arrays for some questions of questions.toml: what the machine can do when a program knows the question
// and the data beforehand. Benchmarks/bench_questions compiles it with -O2 and compares the answers with those of the engines.
//
//     loops DIRECTORY
//
// Each line of the input is "NAME A B". Each line of the output is [nanoseconds, rows].
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { REGIONS = 187, DAYS = 3650, FIRST_YEAR = 2005, YEARS = 32 };

// People by their id less one, and their friendships in a compressed sparse row, sorted by friend.
static int people, friendships, *age, *gender, *region, *joined, *start, *friend, *since;
static char **name;
static double *weight;
static const char *genders[] = {"man", "woman"};

#define NEW(pointer, count) (pointer = calloc((count) + 1, sizeof *pointer))
#define EACH(person) for (int person = 0; person < people; person++)
#define FRIENDS(entry, person) for (int entry = start[person]; entry < start[person + 1]; entry++)

// Opens a file behind its header, and counts its rows.
static FILE *open_rows(const char *directory, const char *file, int *count) {
    char line[4096];
    snprintf(line, sizeof line, "%s/%s", directory, file);
    FILE *rows = fopen(line, "r");
    if (!rows) perror(line), exit(1);
    for (*count = -1; fgets(line, sizeof line, rows);) ++*count;
    rewind(rows);
    if (!fgets(line, sizeof line, rows)) exit(1);
    return rows;
}

static void load(const char *directory) {
    FILE *rows = open_rows(directory, "people.csv", &people);
    NEW(age, people), NEW(gender, people), NEW(region, people), NEW(joined, people), NEW(name, people);
    EACH(p) {
        char sex[8];
        const char *form = "%*d,%m[^,],%d,%7[^,],region-%d,%d%*[^\n]";
        if (fscanf(rows, form, &name[p], &age[p], sex, &region[p], &joined[p]) != 5) exit(1);
        gender[p] = sex[0] == 'w';
    }
    rows = open_rows(directory, "friends.csv", &friendships);
    NEW(start, people), NEW(friend, friendships), NEW(since, friendships), NEW(weight, friendships);
    for (int f = 0, id; f < friendships; f++) {
        if (fscanf(rows, "%d,%d,%d,%lf", &id, &friend[f], &since[f], &weight[f]) != 4) exit(1);
        friend[f]--, start[id]++;
    }
    EACH(p) start[p + 1] += start[p];
}

// The answer: the time ends where its first row is written.

static struct timespec began;
static int row_count;

static void stop_clock(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    printf("[%ld,[", (now.tv_sec - began.tv_sec) * 1000000000L + now.tv_nsec - began.tv_nsec);
}

#define ROW(form, ...) (row_count++ ? (void)putchar(',') : stop_clock(), printf("[" form "]", __VA_ARGS__))

// Helpers

static int befriends(int a, int b) {
    int low = start[a], high = start[a + 1];
    while (low < high) {
        int middle = (low + high) / 2;
        if (friend[middle] < b) low = middle + 1; else high = middle;
    }
    return low < start[a + 1] && friend[low] == b;
}

typedef struct { int id, value; } Ranked;

// Keeps the ten highest values; of equal ones those that came first.
static inline void rank(Ranked best[10], int id, int value) {
    if (value <= best[9].value) return;
    int place = 9;
    for (; place > 0 && best[place - 1].value < value; place--) best[place] = best[place - 1];
    best[place] = (Ranked){id, value};
}

static int by_number(const void *a, const void *b) { return *(int *)a - *(int *)b; }
static int by_text(const void *a, const void *b) { return strcmp(*(char **)a, *(char **)b); }

// Questions

static int from, to;

static void S9(void) {
    struct Entry { double cost; int person; } *heap;
    double *cost;
    int count = 1;
    NEW(heap, friendships), NEW(cost, people);
    EACH(p) cost[p] = INFINITY;
    heap[0] = (struct Entry){cost[from] = 0, from};
    while (count > 0 && heap[0].person != to) {
        struct Entry first = heap[0], last = heap[--count];
        int place = 0;
        for (int child; (child = 2 * place + 1) < count; place = child) {
            if (child + 1 < count && heap[child + 1].cost < heap[child].cost) child++;
            if (last.cost <= heap[child].cost) break;
            heap[place] = heap[child];
        }
        heap[place] = last;
        if (first.cost > cost[first.person]) continue;
        FRIENDS(f, first.person) {
            double sum = first.cost + weight[f];
            if (sum >= cost[friend[f]]) continue;
            for (place = count++; place > 0 && heap[(place - 1) / 2].cost > sum; place = (place - 1) / 2)
                heap[place] = heap[(place - 1) / 2];
            heap[place] = (struct Entry){cost[friend[f]] = sum, friend[f]};
        }
    }
    if (count > 0) ROW("%.17g", cost[to]);
    free(heap), free(cost);
}

static void A1(void) {
    Ranked best[10] = {0};
    EACH(p) rank(best, p + 1, start[p + 1] - start[p]);
    for (int i = 0; i < 10; i++) ROW("%d,%d", best[i].id, best[i].value);
}

static void A2(void) {
    long count[REGIONS][2] = {0}, sum[REGIONS][2] = {0};
    EACH(p) count[region[p]][gender[p]]++, sum[region[p]][gender[p]] += age[p];
    for (int r = 0; r < REGIONS; r++)
        for (int g = 0; g < 2; g++)
            if (count[r][g]) ROW("\"region-%03d\",\"%s\",%ld,%.17g", r, genders[g], count[r][g], 1.0 * sum[r][g] / count[r][g]);
}

static void A3(void) {
    long count[2][2] = {0};
    EACH(p) FRIENDS(f, p) count[gender[p]][gender[friend[f]]]++;
    for (int i = 0; i < 4; i++) ROW("\"%s\",\"%s\",%ld", genders[i / 2], genders[i % 2], count[i / 2][i % 2]);
}

static void A5(void) {
    long count[YEARS] = {0};
    for (int f = 0; f < friendships; f++) count[since[f] - FIRST_YEAR]++;
    for (int y = 0; y < YEARS; y++)
        if (count[y]) ROW("%d,%ld", FIRST_YEAR + y, count[y]);
}

static void A6(void) {
    Ranked best[10] = {0};
    EACH(p) rank(best, p + 1, joined[p]);
    for (int i = 0; i < 10; i++) ROW("%d,%d", best[i].id, best[i].value);
}

static void A7(void) {
    long count = 0;
    EACH(p) count += strstr(name[p], "ova") != NULL;
    ROW("%ld", count);
}

static void A10(void) {
    long count = 0;
    EACH(p) count += joined[p] >= 1000 && joined[p] < 1500;
    ROW("%ld", count);
}

static void A11(void) {
    long count[REGIONS] = {0}, sum[REGIONS] = {0};
    EACH(p) FRIENDS(f, p) count[region[p]]++, sum[region[p]] += age[friend[f]];
    for (int r = 0; r < REGIONS; r++)
        if (count[r]) ROW("\"region-%03d\",%.17g", r, 1.0 * sum[r] / count[r]);
}

static void A12(void) {
    double *share, most = 0, sum = 0;
    long count = 0;
    NEW(share, people);
    EACH(p) FRIENDS(f, p) share[friend[f]] += 1.0 / (start[p + 1] - start[p]);
    EACH(p) count += share[p] > 0, most = share[p] > most ? share[p] : most, sum += share[p];
    ROW("%ld,%.17g,%.17g", count, most, sum / count);
    free(share);
}

// It meets each pair, as a join does.
static void A13(void) {
    int first[DAYS + 1] = {0}, *sorted;
    long count = 0;
    NEW(sorted, people);
    EACH(p) first[joined[p]]++;
    for (int day = 0; day < DAYS; day++) first[day + 1] += first[day];
    EACH(p) sorted[--first[joined[p]]] = p;
    EACH(p) for (int i = first[joined[p]]; i < first[joined[p] + 1]; i++) count += p < sorted[i];
    ROW("%ld", count);
    free(sorted);
}

static void A14(void) {
    char **table;
    long count = 0;
    unsigned mask = (4u << (31 - __builtin_clz(people))) - 1;
    NEW(table, mask);
    EACH(p) {
        unsigned place = 2166136261u;
        for (const char *c = name[p]; *c; c++) place = (place ^ *c) * 16777619;
        while (table[place &= mask] && strcmp(table[place], name[p])) place++;
        count += !table[place], table[place] = name[p];
    }
    ROW("%ld", count);
    free(table);
}

static void A15(void) {
    int *sorted;
    memcpy(NEW(sorted, people), joined, people * sizeof *sorted);
    qsort(sorted, people, sizeof *sorted, by_number);
    ROW("%d", sorted[(people * 9L + 9) / 10 - 1]);
    free(sorted);
}

static void A16(void) {
    long count = 0;
    EACH(p) FRIENDS(f, p) count += befriends(friend[f], p);
    ROW("%ld", count);
}

static void A17(void) {
    long count = 0;
    EACH(p) count += start[p] == start[p + 1];
    ROW("%ld", count);
}

static void A18(void) {
    long count[REGIONS] = {0};
    EACH(p) if (region[p] == 3) FRIENDS(f, p) FRIENDS(g, friend[f]) count[region[friend[g]]]++;
    for (int r = 0; r < REGIONS; r++)
        if (count[r]) ROW("\"region-%03d\",%ld", r, count[r]);
}

static void A19(void) {
    char **sorted;
    memcpy(NEW(sorted, people), name, people * sizeof *sorted);
    qsort(sorted, people, sizeof *sorted, by_text);
    for (int i = 2000; i < 2010 && i < people; i++) ROW("\"%s\"", sorted[i]);
    free(sorted);
}

// The rows own their names, as those of a result do.
static void A20(void) {
    struct { long id; char *name; } *rows;
    NEW(rows, people);
    EACH(p) rows[p].id = p + 1, rows[p].name = strdup(name[p]);
    EACH(p) ROW("%ld,\"%s\"", rows[p].id, rows[p].name), free(rows[p].name);
    free(rows);
}

static void A21(void) {
    long count = 0;
    EACH(p) if (region[p] == 1) FRIENDS(f, p) if (region[friend[f]] == 1) FRIENDS(g, friend[f])
        count += region[friend[g]] == 1 && befriends(p, friend[g]);
    ROW("%ld", count);
}

#define QUESTION(name) {#name, name}
static const struct { const char *name; void (*ask)(void); } questions[] = {
    QUESTION(S9),  QUESTION(A1),  QUESTION(A2),  QUESTION(A3),  QUESTION(A5),  QUESTION(A6),  QUESTION(A7),
    QUESTION(A10), QUESTION(A11), QUESTION(A12), QUESTION(A13), QUESTION(A14), QUESTION(A15), QUESTION(A16),
    QUESTION(A17), QUESTION(A18), QUESTION(A19), QUESTION(A20), QUESTION(A21),
};

int main(int argument_count, char **arguments) {
    if (argument_count != 2) return fputs("usage: loops DIRECTORY\n", stderr), 2;
    load(arguments[1]);
    puts("[0,[]]");
    for (char asked[16]; fflush(stdout), scanf("%15s %d %d", asked, &from, &to) == 3;) {
        size_t number = 0, count = sizeof questions / sizeof *questions;
        while (number < count && strcmp(questions[number].name, asked)) number++;
        if (number == count) {
            printf("\"there is no loop for %s\"\n", asked);
            continue;
        }
        from--, to--, row_count = 0;
        clock_gettime(CLOCK_MONOTONIC, &began);
        questions[number].ask();
        if (row_count == 0) stop_clock();
        puts("]]");
    }
}
