// The columns that a character takes on a terminal. The C library has it, but Swift's Glibc module leaves it out.
#include <stddef.h>

int wcwidth(wchar_t character);
