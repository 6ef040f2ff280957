# Builds and tests the kernels for the target machine of the compiler. src/build/java/BuildKernels.java calls it with
#   CC         gcc or clang
#   JAVA_HOME  the JDK that provides jni.h
#   OUT        directory for object files and test programs
#   RESOURCES  directory for the library, which is written to <os>-<arch>/libvenation.so
CC ?= cc
OUT ?= ../../../target/kernels
RESOURCES ?= ../../../target/classes/io/venation/nativehash
TESTS := ../../test/c
CORPUS := ../../test/corpus

ARCH := $(firstword $(subst -, ,$(shell $(CC) -dumpmachine)))
# each compiler and each sanitizer has its own directory for object files
VARIANT ?= $(notdir $(firstword $(CC)))-$(ARCH)
OBJECTS := $(OUT)/$(VARIANT)

CFLAGS := -std=c11 -O3 -fPIC -fvisibility=hidden -Wall -Wextra -Werror
ISAS_x86_64 := portable avx2 avx512
ISAS_aarch64 := portable neon
ISAS := $(or $(ISAS_$(ARCH)),portable)
FLAGS_avx2 := -mavx2
FLAGS_avx512 := -mavx512f -mavx512bw -mavx512dq -mavx512vl
FLAGS_r96_avx2 := -mprfchw
FLAGS_r96_avx512 := -mprfchw
FLAGS_r96_gfni_avx512 := -mgfni -mavx512vbmi -mavx512vpopcntdq -mprfchw
# without -fno-tree-vectorize, gcc puts pairs of Keccak lanes into vectors, which is 10 % slower
FLAGS_keccak_bmi := -mbmi -mbmi2 -fno-tree-vectorize
FLAGS_blake3_avx2 := -mbmi -mbmi2 -fno-tree-slp-vectorize
FLAGS_keccak_neon_sha3 := -march=armv8.2-a+sha3

BASELINE_CPU_aarch64 := cortex-a57
KERNELS_x86_64 := keccak_bmi keccak_lone_avx512 r96_gfni_avx512 zeroes_avx2 zeroes_avx512
KERNELS_aarch64 := keccak_neon_sha3
KERNELS := $(foreach algorithm,blake3 keccak r96,$(ISAS:%=$(algorithm)_%)) $(KERNELS_$(ARCH)) identify receipts sealed_frames \
    zeroes_portable dispatch
KERNEL_OBJECTS := $(KERNELS:%=$(OBJECTS)/%.o)
SYSTEM_OBJECTS := $(OBJECTS)/message_runs.o $(OBJECTS)/futex.o
JNI_OBJECTS := $(OBJECTS)/jni.o $(OBJECTS)/system_cipher.o $(OBJECTS)/internal_jni.o
LIBRARY := $(RESOURCES)/linux-$(ARCH)/libvenation.so

isa_of = $(lastword $(subst _, ,$(1)))

.PHONY: library check check_sanitized check_constant_time run_constant_time run_tests run_differential run_known_answers \
    run_fuzz run_fuzz_system check_emulated run_baseline fuzz run_fuzzer fuzz_system run_system_fuzzer speed
library: $(LIBRARY)

$(LIBRARY): $(KERNEL_OBJECTS) $(SYSTEM_OBJECTS) $(JNI_OBJECTS)
	mkdir -p $(@D)
	$(CC) -shared -Wl,-z,now -Wl,--no-undefined -o $@ $^

$(OBJECTS)/fuzz: FLAGS_fuzz ?= -DREPLAY
FLAGS_fuzz_system ?= -DREPLAY
$(JNI_OBJECTS): CFLAGS += -I$(JAVA_HOME)/include -I$(JAVA_HOME)/include/linux

$(OBJECTS)/%.o: %.c $(wildcard *.h) Makefile
	mkdir -p $(@D)
	$(CC) $(CFLAGS) $(SANITIZE) $(FLAGS_$(call isa_of,$*)) $(FLAGS_$*) -c -o $@ $<

$(OBJECTS)/%: $(TESTS)/%.c $(wildcard $(TESTS)/*.h) $(KERNEL_OBJECTS)
	$(CC) $(CFLAGS) $(SANITIZE) $(FLAGS_$*) $(LINK) -I. -o $@ $(filter %.c %.o,$^)

$(OBJECTS)/fuzz_system: $(TESTS)/fuzz_system.c $(SYSTEM_OBJECTS)
	$(CC) $(CFLAGS) $(SANITIZE) $(FLAGS_fuzz_system) $(LINK) -I. -o $@ $^

# make check: runs the known answers, the differential test and the corpus of the fuzzer. Runs them again with
# AddressSanitizer and UBSan. Then runs the constant-time test, which needs MemorySanitizer, so it needs clang. All parts
# run in parallel; the longest is first
SANITIZERS := -O1 -g1 -fsanitize=address,undefined -fno-sanitize-recover=all
MEMORY_SANITIZER := -g -fsanitize=memory
CLANG := $(if $(findstring clang,$(notdir $(firstword $(CC)))),$(CC),clang)
check: check_sanitized check_constant_time run_tests

check_sanitized:
	mkdir -p $(OUT)
	if echo 'int main(void) { return 0; }' | $(CC) $(SANITIZERS) -x c -o $(OUT)/probe - 2>$(OUT)/probe.log; then \
	    $(MAKE) run_tests VARIANT=$(VARIANT)-sanitized 'SANITIZE=$(SANITIZERS)' FLAGS_differential=-O3; \
	else \
	    echo 'native kernels: not tested with sanitizers, because $(CC) has no runtime for them'; \
	fi

check_constant_time:
	mkdir -p $(OUT)/memory
	if echo 'int main(void) { return 0; }' | $(CLANG) $(MEMORY_SANITIZER) -x c -o $(OUT)/memory/probe - \
	        2>$(OUT)/memory/probe.log && $(OUT)/memory/probe 2>>$(OUT)/memory/probe.log; then \
	    $(MAKE) run_constant_time 'CC=$(CLANG)' VARIANT=memory 'SANITIZE=$(MEMORY_SANITIZER)'; \
	else \
	    echo 'native kernels: constant time not tested, because $(CLANG) with MemorySanitizer is missing'; \
	fi

run_constant_time: $(OBJECTS)/constant_time
	$<

run_tests: run_differential run_known_answers run_fuzz run_fuzz_system
run_differential run_known_answers run_fuzz_system: run_%: $(OBJECTS)/%
	$(EMULATOR) $<
run_fuzz: $(OBJECTS)/fuzz
	$(EMULATOR) $< $(CORPUS)/*

# make check_emulated: runs the tests for another architecture with EMULATOR. Runs the known answers again on an emulated
# processor without extensions
check_emulated: LINK := -static
check_emulated: run_tests run_baseline
run_baseline: $(OBJECTS)/known_answers
	$(EMULATOR) -cpu $(BASELINE_CPU_$(ARCH)) $<

# make fuzz: runs libFuzzer for FUZZ_SECONDS, starting with the corpus. New inputs are written below OUT. Not part of the
# build
FUZZ_SECONDS ?= 600
FUZZER := CC=clang VARIANT=fuzz 'SANITIZE=-O2 -g -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all'
fuzz:
	$(MAKE) run_fuzzer $(FUZZER) FLAGS_fuzz=-fsanitize=fuzzer

run_fuzzer: $(OBJECTS)/fuzz
	mkdir -p $(OBJECTS)/found
	$(OBJECTS)/fuzz -max_total_time=$(FUZZ_SECONDS) -max_len=128 -len_control=0 -print_final_stats=1 \
	    -artifact_prefix=$(OBJECTS)/ $(OBJECTS)/found $(CORPUS)

# make fuzz_system: does the same for the runs of messages and the futexes
fuzz_system:
	$(MAKE) run_system_fuzzer $(FUZZER) FLAGS_fuzz_system=-fsanitize=fuzzer

run_system_fuzzer: $(OBJECTS)/fuzz_system
	$< -max_total_time=$(FUZZ_SECONDS) -max_len=24 -len_control=0 -print_final_stats=1 -artifact_prefix=$(OBJECTS)/

# make speed: measures each kernel with each instruction set. Not part of the build
speed: $(OBJECTS)/speed
	$<
