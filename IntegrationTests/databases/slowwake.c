/* A preloaded library that holds up the thread that starts the server whenever it has woken an event loop, as a busy
   machine may do. The threads that serve have names of their own, and are not held up. */
#define _GNU_SOURCE
#include <pthread.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

int eventfd_write(int file, eventfd_t value) {
    int result = write(file, &value, sizeof value) == sizeof value ? 0 : -1;
    char name[16] = "";
    pthread_getname_np(pthread_self(), name, sizeof name);
    int serves = strncmp(name, "martlet-", 8) == 0 || strncmp(name, "NIO", 3) == 0;
    struct timespec rest = {0, 400 * 1000000};
    while (!serves && nanosleep(&rest, &rest) != 0) {}
    return result;
}
