package hugepage

import "unsafe"

// Size is the size of a huge page in bytes.
const Size = 2 << 20

// Make returns n zero values, and asks for huge pages where whole ones fit between their ends.
func Make[T any](n int) []T {
	values := make([]T, n)
	if n == 0 {
		return values
	}
	memory := unsafe.Slice((*byte)(unsafe.Pointer(&values[0])), uintptr(n)*unsafe.Sizeof(values[0]))
	if pages := wholePages(memory); len(pages) > 0 {
		advise(pages)
	}
	return values
}

// wholePages returns the part of some memory that consists of whole huge pages.
func wholePages(memory []byte) []byte {
	skipped := int(-uintptr(unsafe.Pointer(unsafe.SliceData(memory))) % Size)
	if skipped >= len(memory) {
		return nil
	}
	aligned := memory[skipped:]
	return aligned[:len(aligned)/Size*Size]
}

// Words is Make for words that begin at a huge page, if they fill one.
func Words(n int) []uint32 {
	const pageWords = Size / 4
	if n < pageWords {
		return make([]uint32, n)
	}
	words := Make[uint32](n + pageWords) // the padding is not touched
	skipped := -uintptr(unsafe.Pointer(&words[0])) % Size / 4
	return words[skipped:][:n:n]
}
