// The least that a replicated durable write costs on this machine: one thread for each member, and no database.
//
//     floor FILE LISTENER FOLLOWER...    the leader; the sockets are inherited descriptors
//     floor FILE LEADER                  a follower
//
// The leader sends all records that have come as one batch, and syncs it meanwhile. It answers each client with a byte
// once a follower has synced it too. A follower answers with the count of all bytes that it has synced.
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

enum { RECORD_SIZE = 128, FILE_SIZE = 64 << 20, WAITING_CAPACITY = 1 << 16, EVENT_COUNT = 256 };
// Beside the descriptor, in the data of an event.
static const uint64_t IS_FOLLOWER = 1ull << 32;

static char batch[1 << 20];
static int file;
static long written_size;
// A ring with the client of each record that is not answered yet.
static int waiting[WAITING_CAPACITY];
static long received_count, answered_count;

static void append(long size) {
    if (pwrite(file, batch, size, written_size % (FILE_SIZE - sizeof batch)) != size) exit(1);
    if (fdatasync(file)) exit(1);
    written_size += size;
}

// Writes the whole file once, so that later syncs need not allocate.
static void open_log(const char *path) {
    file = open(path, O_CREAT | O_WRONLY, 0600);
    while (written_size < (long)(FILE_SIZE - sizeof batch)) append(sizeof batch);
    written_size = 0;
}

static void follow(int leader) {
    long size;
    while ((size = read(leader, batch, sizeof batch)) > 0) {
        append(size);
        if (write(leader, &written_size, sizeof written_size) != sizeof written_size) return;
    }
}

static void watch(int poll, uint64_t source) {
    epoll_ctl(poll, EPOLL_CTL_ADD, (int)source, &(struct epoll_event){EPOLLIN, {.u64 = source}});
}

static void accept_client(int poll, int listener) {
    int client = accept(listener, NULL, NULL);
    int yes = 1;
    setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    watch(poll, client);
}

static void answer_clients(int follower) {
    long synced_sizes[64];
    long count = read(follower, synced_sizes, sizeof synced_sizes) / (long)sizeof(long);
    if (count < 1) exit(0);
    long synced_count = synced_sizes[count - 1] / RECORD_SIZE;
    while (answered_count < synced_count) send(waiting[answered_count++ % WAITING_CAPACITY], "", 1, MSG_NOSIGNAL);
}

static void lead(int listener, const int *followers, int follower_count) {
    int poll = epoll_create1(0);
    watch(poll, listener);
    for (int index = 0; index < follower_count; index++) watch(poll, followers[index] | IS_FOLLOWER);
    for (;;) {
        struct epoll_event events[EVENT_COUNT];
        int ready_count = epoll_wait(poll, events, EVENT_COUNT, -1);
        long size = 0;
        for (int index = 0; index < ready_count; index++) {
            int source = (int)events[index].data.u64;
            if (source == listener) {
                accept_client(poll, listener);
            } else if (events[index].data.u64 & IS_FOLLOWER) {
                answer_clients(source);
            } else if (recv(source, batch + size, RECORD_SIZE, MSG_WAITALL) == RECORD_SIZE) {
                size += RECORD_SIZE;
                waiting[received_count++ % WAITING_CAPACITY] = source;
            } else {
                close(source);
            }
        }
        if (!size) continue;
        for (int index = 0; index < follower_count; index++) {
            if (write(followers[index], batch, size) != size) exit(1);
        }
        append(size);
    }
}

int main(int count, char **words) {
    if (count < 3) return 2;
    int socket_count = count - 2;
    int sockets[socket_count];
    for (int index = 0; index < socket_count; index++) sockets[index] = atoi(words[2 + index]);
    open_log(words[1]);
    if (socket_count == 1) {
        follow(sockets[0]);
    } else {
        lead(sockets[0], sockets + 1, socket_count - 1);
    }
    return 0;
}
