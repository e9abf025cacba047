#include "distance.h"

#include <string.h>

#pragma STDC FP_CONTRACT OFF
#define INLINE static inline __attribute__((always_inline))

typedef float lanes __attribute__((ext_vector_type(16), aligned(4)));

INLINE uint32_t of_floats(const void *first, const void *second, size_t size) {
    const float *a = first, *b = second;
    size_t count = size / sizeof(float), i = 0;
    lanes sums = 0;
    for (; i + 16 <= count; i += 16) {
        lanes difference = *(const lanes *)(a + i) - *(const lanes *)(b + i);
        sums += difference * difference;
    }
    __auto_type four = (sums.lo + sums.hi).lo + (sums.lo + sums.hi).hi;
    float sum = (four.x + four.z) + (four.y + four.w);
    for (; i < count; i++) sum += (a[i] - b[i]) * (a[i] - b[i]);
    uint32_t bits;
    memcpy(&bits, &sum, sizeof bits);
    return bits;
}

INLINE uint32_t of_codes(const uint8_t *a, const uint8_t *b, size_t size) {
    uint32_t sum = 0;
    for (size_t i = 0; i < size; i++) sum += (a[i] - b[i]) * (a[i] - b[i]);
    return sum;
}

// The rows are spread over memory. So the start of each is prefetched first, and the rest one row ahead.
#define KERNEL(name, distance)                                                                                    \
    static void name(const void *query, const void *matrix, size_t stride, const uint32_t *ordinals, size_t count, \
                     uint32_t *results) {                                                                         \
        const uint8_t *rows = matrix;                                                                             \
        for (size_t i = 1; i < count; i++) {                                                                      \
            __builtin_prefetch(rows + ordinals[i] * stride);                                                      \
            __builtin_prefetch(rows + ordinals[i] * stride + 64);                                                 \
        }                                                                                                         \
        for (size_t i = 0; i < count; i++) {                                                                      \
            for (size_t at = 128; i + 1 < count && at < stride && at < 1024; at += 64)                            \
                __builtin_prefetch(rows + ordinals[i + 1] * stride + at);                                         \
            results[i] = distance(query, rows + ordinals[i] * stride, stride);                                    \
        }                                                                                                         \
    }

KERNEL(floats, of_floats)
KERNEL(codes, of_codes)

#if defined(__x86_64__)
#include <immintrin.h>

#define AVX2 __attribute__((target("avx2")))
#define AVX512 __attribute__((target("avx512f,avx512bw")))

// With codes of 7 bits, a difference fits a signed byte and the sum of two squares fits 16 bits.
AVX2 INLINE uint32_t of_codes_avx2(const uint8_t *a, const uint8_t *b, size_t size) {
    __m256i sums = _mm256_setzero_si256();
    for (size_t i = 0; i < size; i += 32) {
        __m256i d = _mm256_abs_epi8(
            _mm256_sub_epi8(_mm256_loadu_si256((const void *)(a + i)), _mm256_loadu_si256((const void *)(b + i))));
        sums = _mm256_add_epi32(sums, _mm256_madd_epi16(_mm256_maddubs_epi16(d, d), _mm256_set1_epi16(1)));
    }
    return __builtin_reduce_add((__v8si)sums);
}

AVX512 INLINE uint32_t of_codes_avx512(const uint8_t *a, const uint8_t *b, size_t size) {
    __m512i sums = _mm512_setzero_si512();
    for (size_t i = 0; i < size; i += 64) {
        __m512i d = _mm512_abs_epi8(_mm512_sub_epi8(_mm512_loadu_si512(a + i), _mm512_loadu_si512(b + i)));
        sums = _mm512_add_epi32(sums, _mm512_madd_epi16(_mm512_maddubs_epi16(d, d), _mm512_set1_epi16(1)));
    }
    return _mm512_reduce_add_epi32(sums);
}

AVX2 KERNEL(floats_avx2, of_floats)
AVX2 KERNEL(codes_avx2, of_codes_avx2)
AVX512 KERNEL(floats_avx512, of_floats)
AVX512 KERNEL(codes_avx512, of_codes_avx512)
#endif

martlet_kernels martlet_distance_kernels(int level) {
#if defined(__x86_64__)
    if (level >= 2 && __builtin_cpu_supports("avx512bw")) return (martlet_kernels){floats_avx512, codes_avx512};
    if (level >= 1 && __builtin_cpu_supports("avx2")) return (martlet_kernels){floats_avx2, codes_avx2};
#endif
    return (martlet_kernels){floats, codes};
}
