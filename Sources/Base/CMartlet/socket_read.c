// Keeps a route from ending the process.
//
// When a TCP connection times out, Linux reports the last error of its route. For a blackhole route that is EINVAL, and
// SwiftNIO takes EINVAL from read() for a fault of the program, and traps. It has no hook for its system calls. So the
// code that is linked with this file gets the function below instead of the C library's.
//
// The symbol is hidden, so shared libraries and a program that loads Martlet as one are not affected. It is weak, so a
// sanitizer's read() takes precedence.
#include <errno.h>
#include <stddef.h>
#include <sys/stat.h>
#include <sys/types.h>

// The C library's read(), by its second name.
extern ssize_t __read(int descriptor, void *buffer, size_t byte_count);

__attribute__((weak, visibility("hidden"))) ssize_t read(int descriptor, void *buffer, size_t byte_count) {
    ssize_t result = __read(descriptor, buffer, byte_count);
    if (result >= 0 || errno != EINVAL) return result;
    struct stat status;
    int is_socket = fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode);
    errno = is_socket ? EHOSTUNREACH : EINVAL;
    return result;
}
