#ifndef MARTLET_BUILD_INFO_H
#define MARTLET_BUILD_INFO_H

// What Package.swift tells the compiler about this build. Only the program and the tests link this module, so a change
// compiles no library again. Libraries call the functions of martlet_build.h.
extern const char martlet_built_from[];
extern const int martlet_built_with_invariants;

#endif
