// Squared Euclidean distances, with the widest instructions that the processor has.
#pragma once
#include <math.h>
#include <stddef.h>
#include <stdint.h>

#pragma clang assume_nonnull begin

/// Compares `query` with the rows `ordinals` of a matrix whose rows have `stride` bytes. A result is an integer or the bits of
/// a float; both have the order of the distances.
typedef void (*martlet_distances)(const void *query, const void *matrix, size_t stride, const uint32_t *ordinals,
                                  size_t count, uint32_t *results);

typedef struct {
    /// For rows of floats. Every instruction set gives the same bits.
    martlet_distances floats;
    /// For rows of bytes from 0 to 127. The stride is a multiple of 64.
    martlet_distances codes;
} martlet_kernels;

/// The best kernels up to a level: 0 is SSE2 or NEON, 1 is AVX2, 2 is AVX-512.
martlet_kernels martlet_distance_kernels(int level);

#pragma clang assume_nonnull end
