/* A preloaded name server for the names machineN.martlet.test. Once the file named by LOST_NAME holds a number, that
   machine's name fails after 5 s, and the others take 1 s. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int lost_machine(void) {
    int machine = 0;
    const char *path = getenv("LOST_NAME");
    FILE *file = path ? fopen(path, "re") : 0;
    if (!file) return 0;
    if (fscanf(file, "%d", &machine) != 1) machine = 0;
    fclose(file);
    return machine;
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **result) {
    __typeof__(getaddrinfo) *look_up = dlsym(RTLD_NEXT, "getaddrinfo");
    int machine;
    if (!name || sscanf(name, "machine%d.martlet.test", &machine) != 1) return look_up(name, service, hints, result);
    int lost = lost_machine();
    if (lost) sleep(machine == lost ? 5 : 1);
    if (machine == lost) return EAI_AGAIN;
    char address[32];
    snprintf(address, sizeof address, "10.77.%d.2", machine);
    return look_up(address, service, hints, result);
}
