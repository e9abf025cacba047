// What Debian's Swift takes from glibc 2.38 and libstdc++ 13, for systems that have older ones.
// The functions of C23 differ from the earlier ones only in that they read "0b101" as a binary number.
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

long __isoc23_strtol(const char *text, char **end, int base) { return strtol(text, end, base); }

long long __isoc23_strtoll(const char *text, char **end, int base) { return strtoll(text, end, base); }

unsigned long __isoc23_strtoul(const char *text, char **end, int base) { return strtoul(text, end, base); }

unsigned long long __isoc23_strtoull(const char *text, char **end, int base) { return strtoull(text, end, base); }

int __isoc23_sscanf(const char *text, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    int count = vsscanf(text, format, arguments);
    va_end(arguments);
    return count;
}

size_t strlcpy(char *destination, const char *source, size_t capacity) {
    size_t length = strlen(source);
    if (capacity > 0) {
        size_t copied = length < capacity ? length : capacity - 1;
        memcpy(destination, source, copied);
        destination[copied] = 0;
    }
    return length;
}

size_t strlcat(char *destination, const char *source, size_t capacity) {
    size_t used = strnlen(destination, capacity);
    return used + strlcpy(destination + used, source, capacity - used);
}

// std::ios_base_library_init(). Code that includes <iostream> names it, and expects that the library has set up the
// standard streams. Older libraries leave that to the constructor of std::ios_base::Init.
void _ZSt21ios_base_library_initv(void) {}

void _ZNSt8ios_base4InitC1Ev(void *);

__attribute__((constructor)) static void set_up_standard_streams(void) {
    static char instance;
    _ZNSt8ios_base4InitC1Ev(&instance);
}
