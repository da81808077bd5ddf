package post

import "golang.org/x/sys/cpu"

//go:noescape
func zerosVAES512(labels *byte, count uint64, key *byte, found *uint16) uint64

//go:noescape
func zerosVAES256(labels *byte, count uint64, key *byte, found *uint16) uint64

//go:noescape
func zerosAESNI(labels *byte, count uint64, key *byte, found *uint16) uint64

//go:noescape
func lazyAESNI(labels, keys *byte, found *uint16, count, limit uint64) uint64

// hasVAES reports whether AES instructions work on several blocks. It must be called only
// if AVX2 exists.
func hasVAES() bool

// scanKernels returns the kernels that this processor can run, the fastest first.
func scanKernels() []scanKernel {
	x := &cpu.X86
	var out []scanKernel
	if !x.HasAES || !x.HasSSE41 {
		return nil
	}
	hasVAES512 := x.HasAVX512F && x.HasAVX512BW && x.HasAVX512VAES
	if hasVAES512 {
		out = append(out, scanKernel{"VAES-512", zerosVAES512, lazyAESNI})
	}
	if x.HasAVX2 && hasVAES() {
		out = append(out, scanKernel{"VAES-256", zerosVAES256, lazyAESNI})
	}
	return append(out, scanKernel{"AES-NI", zerosAESNI, lazyAESNI})
}
