// A library for LD_PRELOAD that shifts the wall clock of a Go program by the seconds in the file SHIFT_FILE. They are a
// 64-bit integer, which may change at any time.
//
// Go does not read the time through libc. It calls the function of the kernel's vDSO whose address is in the variable at
// CLOCK_VARIABLE. So this library stores its own function there, and hides the vDSO, whose function the runtime would
// store there next.
#include <elf.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

typedef int (*clock_function)(clockid_t, struct timespec *);

static const volatile int64_t *shift_seconds;

static int shifted_clock(clockid_t clock, struct timespec *now) {
	int failed = clock_gettime(clock, now);
	if (!failed && clock == CLOCK_REALTIME) {
		now->tv_sec += *shift_seconds;
	}
	return failed;
}

// The auxiliary vector follows the environment. libc has already read it.
static void hide_vdso(char **environment) {
	while (*environment != NULL) {
		environment++;
	}
	for (Elf64_auxv_t *entry = (Elf64_auxv_t *)(environment + 1); entry->a_type != AT_NULL; entry++) {
		if (entry->a_type == AT_SYSINFO_EHDR) {
			entry->a_type = AT_IGNORE;
		}
	}
}

// The children of the program inherit LD_PRELOAD, but have no such variable.
static int is_the_program(char **arguments) { return __builtin_strcmp(arguments[0], PROGRAM) == 0; }

__attribute__((constructor)) static void replace_clock(int count, char **arguments, char **environment) {
	if (count > 0 && is_the_program(arguments)) {
		int file = open(SHIFT_FILE, O_RDONLY);
		shift_seconds = mmap(NULL, sizeof *shift_seconds, PROT_READ, MAP_SHARED, file, 0);
		close(file);
		hide_vdso(environment);
		*(clock_function *)CLOCK_VARIABLE = shifted_clock;
	}
}
