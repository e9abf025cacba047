#ifndef MARTLET_WIDE_CHARACTERS_H
#define MARTLET_WIDE_CHARACTERS_H

#include <stddef.h>

/// The columns that a character takes on a terminal. The C library has it, but Swift's Glibc module leaves it out.
int wcwidth(wchar_t character);

#endif
