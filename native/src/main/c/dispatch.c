/* Detects the instruction sets that this machine supports, and selects the kernels. */
#include <stdatomic.h>

#include "kernels.h"

#if defined(__x86_64__)
#include <cpuid.h>
#elif defined(__aarch64__)
#include <sys/auxv.h>
#endif

#define KERNELS_OF(isa, sha3, r96, r96_limit, identify_short, identify_group)                                          \
    {                                                                                                                  \
        blake3_chunks_##isa, blake3_parents_##isa, blake3_compress_##isa, blake3_short_##isa, blake3_frames_##isa,     \
            blake3_padded_##isa, sha3, r96, r96_limit, is_zero_##isa, identify_short, identify_group                   \
    }
#define PORTABLE_WITH(sha3) KERNELS_OF(portable, sha3, r96_histograms_portable, 8192, NULL, NULL)
#define AVX512_WITH(r96, limit) KERNELS_OF(avx512, sha3_messages_avx512, r96, limit, identify_short_avx512, NULL)

static const struct kernels PORTABLE = PORTABLE_WITH(sha3_messages_portable);

static const struct kernels *kernels_by_isa[ISA_COUNT];
static _Atomic int selected;

#if defined(__x86_64__)

static const struct kernels PORTABLE_BMI = PORTABLE_WITH(sha3_messages_bmi);
static const struct kernels AVX2 =
    KERNELS_OF(avx2, sha3_messages_avx2, r96_histograms_avx2, 3072, identify_short_avx2, identify_group_avx2);
static const struct kernels AVX512 = AVX512_WITH(r96_histograms_avx512, 3072);
static const struct kernels AVX512_GFNI = AVX512_WITH(r96_histograms_avx512_gfni, 2048);

/* Bits of XCR0: the operating system saves the YMM or ZMM registers at a context switch. */
enum { SAVES_YMM = 0x06, SAVES_ZMM = 0xE6 };

static unsigned saved_state(void)
{
    unsigned low, high;
    __asm__ volatile("xgetbv" : "=a"(low), "=d"(high) : "c"(0));
    return low;
}

static int has(unsigned word, unsigned bits)
{
    return (word & bits) == bits;
}

static void detect(void)
{
    unsigned a, b, c, d, basic;
    if (!__get_cpuid(1, &a, &b, &basic, &d) || !__get_cpuid_count(7, 0, &a, &b, &c, &d) || !has(b, bit_BMI | bit_BMI2)) {
        return;
    }
    kernels_by_isa[ISA_PORTABLE] = &PORTABLE_BMI;
    if (!has(basic, bit_OSXSAVE | bit_AVX) || !has(b, bit_AVX2)) {
        return;
    }
    const unsigned saved = saved_state();
    if (!has(saved, SAVES_YMM)) {
        return;
    }
    kernels_by_isa[ISA_AVX2] = &AVX2;
    if (!has(saved, SAVES_ZMM) || !has(b, bit_AVX512F | bit_AVX512BW | bit_AVX512DQ | bit_AVX512VL)) {
        return;
    }
    kernels_by_isa[ISA_AVX512] = has(c, bit_AVX512VPOPCNTDQ | bit_GFNI | bit_AVX512VBMI) ? &AVX512_GFNI : &AVX512;
}

#elif defined(__aarch64__)

#define NEON_WITH(sha3)                                                                                                \
    {                                                                                                                  \
        blake3_chunks_neon, blake3_parents_neon, blake3_compress_portable, blake3_short_neon, blake3_frames_neon,      \
            blake3_padded_neon, sha3, r96_histograms_neon, 3072, is_zero_portable, NULL, NULL                          \
    }

static const struct kernels NEON = NEON_WITH(sha3_messages_neon);
static const struct kernels NEON_SHA3 = NEON_WITH(sha3_messages_neon_sha3);

/* Every aarch64 processor has Advanced SIMD, so only the SHA3 extension is detected. */
static void detect(void)
{
    enum { HAS_SHA3 = 1 << 17 };
    kernels_by_isa[ISA_NEON] = getauxval(AT_HWCAP) & HAS_SHA3 ? &NEON_SHA3 : &NEON;
}

#else

static void detect(void)
{
}

#endif

__attribute__((constructor)) static void choose_best(void)
{
    static const int BEST_FIRST[] = {ISA_AVX512, ISA_AVX2, ISA_NEON, ISA_PORTABLE};
    kernels_by_isa[ISA_PORTABLE] = &PORTABLE;
    detect();
    for (size_t i = 0; select_isa(BEST_FIRST[i]) != OK; i++) {
    }
}

const struct kernels *kernels_of(int isa)
{
    return isa < 0 || isa >= ISA_COUNT ? NULL : kernels_by_isa[isa];
}

unsigned supported_isas(void)
{
    unsigned mask = 0;
    for (int isa = 0; isa < ISA_COUNT; isa++) {
        mask |= kernels_of(isa) != NULL ? 1U << isa : 0;
    }
    return mask;
}

int selected_isa(void)
{
    return atomic_load_explicit(&selected, memory_order_relaxed);
}

int select_isa(int isa)
{
    if (kernels_of(isa) == NULL) {
        return BAD_ARGUMENT;
    }
    atomic_store_explicit(&selected, isa, memory_order_relaxed);
    return OK;
}

const struct kernels *kernels(void)
{
    return kernels_by_isa[selected_isa()];
}
