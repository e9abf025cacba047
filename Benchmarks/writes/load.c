// A closed-loop load generator for Bolt, PostgreSQL, gRPC and floor.c: one thread, and one transaction under way on each
// connection. replicated.py opens the connections and makes the requests.
// A transaction is one or more steps. Each is sent whole, and ends after a given number of answers.
#define _GNU_SOURCE
#include <endian.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

typedef enum { BOLT, POSTGRES, GRPC, SINGLE_BYTES } Protocol;
enum { BOLT_SUCCESS = 0x70, BOLT_FAILURE = 0x7F };
enum { HTTP2_HEADERS = 1, HTTP2_RESET = 3, HTTP2_PING = 6, HTTP2_GO_AWAY = 7 };
enum { HTTP2_END_STREAM = 1, HTTP2_ACKNOWLEDGED = 1 };
enum { EVENT_COUNT = 256, PATIENCE_MILLISECONDS = 60000 };

static const int HEADER_SIZES[] = {[BOLT] = 2, [POSTGRES] = 5, [GRPC] = 9, [SINGLE_BYTES] = 1};

typedef struct {
    const char *bytes;
    long size;
    long answer_count;
} Step;

typedef struct {
    int socket;
    int step;
    int awaited_count;
    int input_size;
    // The tag of the Bolt message whose chunks are arriving, or 0.
    int tag;
    uint32_t stream;
    double began;
    unsigned char input[1 << 16];
} Client;

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

// The eight bytes "@@@@@@@n" become a new key, and "@@@@@@@r" a random one below `key_count`.
// The four bytes "@@@s" become the stream of HTTP/2.
static bool send_step(Client *client, const Step *step, long *next_key, long key_count) {
    char request[4096];
    char *end = request + step->size;
    memcpy(request, step->bytes, step->size);
    for (char *at = request; (at = memmem(at, end - at, "@@@", 3));) {
        if (at[3] == 's') {
            uint32_t stream = htobe32(client->stream);
            at = mempcpy(at, &stream, sizeof stream);
        } else {
            uint64_t key = htobe64(at[7] == 'n' ? (*next_key)++ : random() % key_count);
            at = mempcpy(at, &key, sizeof key);
        }
    }
    client->stream += 2;
    client->awaited_count = step->answer_count;
    return write(client->socket, request, step->size) == step->size;
}

// With its header. No answer has 64 KiB, so two bytes of each length are enough.
static long frame_size(Protocol protocol, const unsigned char *frame) {
    switch (protocol) {
    case BOLT: return 2 + (frame[0] << 8 | frame[1]);
    case POSTGRES: return 1 + (frame[3] << 8 | frame[4]);
    case GRPC: return 9 + (frame[1] << 8 | frame[2]);
    default: return 1;
    }
}

// Each of the `take` functions counts the answers, and returns false at an error of the server.

static bool take_bolt(Client *client, const unsigned char *chunk, long size) {
    bool ends_message = size == HEADER_SIZES[BOLT];
    if (ends_message) {
        if (client->tag == BOLT_SUCCESS) client->awaited_count--;
        client->tag = 0;
    } else if (!client->tag) {
        client->tag = chunk[3];
    }
    return client->tag != BOLT_FAILURE;
}

static bool take_postgres(Client *client, const unsigned char *frame) {
    if (frame[0] == 'Z') client->awaited_count--;
    return frame[0] != 'E';
}

static bool take_grpc(Client *client, unsigned char *frame, long size) {
    int type = frame[3];
    int flags = frame[4];
    if (type == HTTP2_PING && !flags) {
        frame[4] = HTTP2_ACKNOWLEDGED;
        return write(client->socket, frame, size) == size;
    }
    if (type == HTTP2_HEADERS && flags & HTTP2_END_STREAM) client->awaited_count--;
    return type != HTTP2_RESET && type != HTTP2_GO_AWAY;
}

static bool take_frame(Client *client, Protocol protocol, unsigned char *frame, long size) {
    switch (protocol) {
    case BOLT: return take_bolt(client, frame, size);
    case POSTGRES: return take_postgres(client, frame);
    case GRPC: return take_grpc(client, frame, size);
    default: client->awaited_count--; return true;
    }
}

// Reads once, and takes the whole frames out of the input.
static bool receive(Client *client, Protocol protocol) {
    long count = read(client->socket, client->input + client->input_size, sizeof client->input - client->input_size);
    if (count <= 0) return false;
    unsigned char *at = client->input;
    unsigned char *end = client->input + client->input_size + count;
    while (end - at >= HEADER_SIZES[protocol]) {
        long size = frame_size(protocol, at);
        if (end - at < size) break;
        if (!take_frame(client, protocol, at, size)) return false;
        at += size;
    }
    client->input_size = end - at;
    memmove(client->input, at, client->input_size);
    return true;
}

// Returns the number of transactions, whose seconds are in `times`; -1 at an error.
long run(int protocol, const int *sockets, int client_count, const Step *steps, int step_count, long next_key,
         long key_count, double seconds, double *times, long time_capacity) {
    Client *clients = calloc(client_count, sizeof(Client));
    int poll = epoll_create1(0);
    int busy_count = client_count;
    long done_count = 0;
    bool is_sound = true;
    double deadline = now() + seconds;
    for (int number = 0; number < client_count; number++) {
        Client *client = &clients[number];
        client->socket = sockets[number];
        client->stream = 1;
        client->began = now();
        epoll_ctl(poll, EPOLL_CTL_ADD, client->socket, &(struct epoll_event){EPOLLIN, {.ptr = client}});
        is_sound &= send_step(client, steps, &next_key, key_count);
    }
    while (busy_count && is_sound) {
        struct epoll_event events[EVENT_COUNT];
        int ready_count = epoll_wait(poll, events, EVENT_COUNT, PATIENCE_MILLISECONDS);
        is_sound = ready_count != 0;
        for (int index = 0; index < ready_count && is_sound; index++) {
            Client *client = events[index].data.ptr;
            is_sound = receive(client, protocol);
            bool has_retired = client->step == step_count;
            if (!is_sound || client->awaited_count || has_retired) continue;
            client->step++;
            if (client->step == step_count) {
                double ended = now();
                times[done_count++] = ended - client->began;
                if (ended > deadline || done_count + busy_count > time_capacity) {
                    busy_count--;
                    continue;
                }
                client->step = 0;
                client->began = ended;
            }
            is_sound = send_step(client, &steps[client->step], &next_key, key_count);
        }
    }
    close(poll);
    free(clients);
    return is_sound ? done_count : -1;
}
