package post

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

const hugePage = 2 << 20

// newScratch prefers huge pages: with small ones nearly every lookup of a kernel misses the TLB.
func newScratch(words int) scratch {
	if 4*words < hugePage {
		return make(scratch, words)
	}
	memory := make([]byte, 4*words+hugePage) // the padding is not touched
	memory = memory[-uintptr(unsafe.Pointer(&memory[0]))%hugePage:]
	_ = unix.Madvise(memory[:4*words], unix.MADV_HUGEPAGE) // only a hint
	return unsafe.Slice((*uint32)(unsafe.Pointer(&memory[0])), words)
}
