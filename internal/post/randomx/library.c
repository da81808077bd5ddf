//go:build cgo

#include "library.h"

#include <fenv.h>
#include <string.h>

#ifdef _WIN32
#include <windows.h>
#define dlopen(name, flags) LoadLibraryExA(name, NULL, LOAD_LIBRARY_SEARCH_DEFAULT_DIRS)
#define dlsym(library, symbol) (void *)GetProcAddress(library, symbol)
#define dlerror() "it is not beside the program"
#else
#include <dlfcn.h>
#include <sys/mman.h>
#endif

#ifdef RX_STATIC
// Declares the function with the type of its field; the linker finds it.
#define LOAD(field)                                     \
	extern __typeof__(*lib->field) randomx_##field; \
	lib->field = randomx_##field
#else
#define LOAD(field)                                                    \
	do {                                                           \
		*(void **)&lib->field = dlsym(h, "randomx_" #field);   \
		if (lib->field == NULL) {                              \
			return "symbol randomx_" #field " is missing"; \
		}                                                      \
	} while (0)
#endif

const char *rx_load(rx_library *lib, const char *name) {
#ifndef RX_STATIC
	void *h = dlopen(name, RTLD_NOW | RTLD_LOCAL);
	if (h == NULL) {
		const char *why = dlerror();
		return why != NULL ? why : "dlopen failed";
	}
#endif
	LOAD(get_flags);
	LOAD(alloc_cache);
	LOAD(init_cache);
	LOAD(release_cache);
	LOAD(alloc_dataset);
	LOAD(dataset_item_count);
	LOAD(init_dataset);
	LOAD(get_dataset_memory);
	LOAD(release_dataset);
	LOAD(create_vm);
	LOAD(destroy_vm);
	LOAD(calculate_hash);
	LOAD(calculate_hash_first);
	LOAD(calculate_hash_next);
	return NULL;
}

int rx_flags(rx_library *lib) { return lib->get_flags(); }

// Transparent huge pages need no privileges, but many systems grant them only on request.
static void advise_huge_pages(void *memory, size_t size) {
#ifdef __linux__
	const uintptr_t huge = 2 << 20;
	(void)madvise((void *)(((uintptr_t)memory + huge - 1) & ~(huge - 1)), size - huge, MADV_HUGEPAGE);
#endif
}

void *rx_cache(rx_library *lib, int flags, const void *key, size_t key_len) {
	void *cache = lib->alloc_cache(flags);
	if (cache != NULL) {
		// The library has no function for the memory of a cache, whose address is its first field.
		// If that changes, the advice is only useless: it alters no content.
		advise_huge_pages(*(void **)cache, 256 << 20);
		lib->init_cache(cache, key, key_len);
	}
	return cache;
}

void rx_free_cache(rx_library *lib, void *cache) { lib->release_cache(cache); }

void *rx_dataset(rx_library *lib, int flags) {
	void *dataset = lib->alloc_dataset(flags);
	if (dataset != NULL) {
		advise_huge_pages(lib->get_dataset_memory(dataset), lib->dataset_item_count() * 64);
	}
	return dataset;
}

unsigned long rx_items(rx_library *lib) { return lib->dataset_item_count(); }

void rx_fill_dataset(rx_library *lib, void *dataset, void *cache, unsigned long from, unsigned long count) {
	lib->init_dataset(dataset, cache, from, count);
}

void rx_free_dataset(rx_library *lib, void *dataset) { lib->release_dataset(dataset); }

void *rx_vm(rx_library *lib, int flags, void *cache, void *dataset) {
	return lib->create_vm(flags, cache, dataset);
}

void rx_free_vm(rx_library *lib, void *vm) { lib->destroy_vm(vm); }

// A hash changes the rounding mode; the thread goes back to the Go scheduler, so the
// mode must be restored, with any version of the library.
void rx_hash(rx_library *lib, void *vm, const void *in, size_t in_len, void *out) {
	fenv_t env;
	fegetenv(&env);
	lib->calculate_hash(vm, in, in_len, out);
	fesetenv(&env);
}

static void set_pow(unsigned char *input, uint64_t pow) {
	for (int i = 0; i < 7; i++) {
		input[i] = (unsigned char)(pow >> (8 * i));
	}
}

int rx_search(rx_library *lib, void *vm, const void *input, const void *difficulty,
	uint64_t start, uint64_t count, uint64_t *found) {
	unsigned char in[48], hash[32];
	int hit = 0;
	fenv_t env;
	if (count == 0) {
		return 0;
	}
	fegetenv(&env);
	memcpy(in, input, sizeof in);
	set_pow(in, start);
	lib->calculate_hash_first(vm, in, sizeof in);
	for (uint64_t i = 0; i < count && !hit; i++) {
		// The pipelined call ends the hash before and begins the next one.
		set_pow(in, start + i + 1);
		lib->calculate_hash_next(vm, in, sizeof in, hash);
		if (memcmp(hash, difficulty, sizeof hash) < 0) {
			*found = start + i;
			hit = 1;
		}
	}
	fesetenv(&env);
	return hit;
}
