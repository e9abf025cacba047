#ifndef MARTLET_COMMIT_H
#define MARTLET_COMMIT_H

/// The commit that the program was built from, as Package.swift tells the compiler. Only the program depends on this
/// module, so a new commit compiles no library again. Libraries ask `martlet_commit()`.
extern const char martlet_built_from[];

#endif
