package post

import "golang.org/x/sys/cpu"

//go:noescape
func fill8(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix8(x *mixState, v *uint32, stride, count, mask uint64)

//go:noescape
func fill4(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix4(x *mixState, v *uint32, stride, count, mask uint64)

//go:noescape
func fill1(x *mixState, v *uint32, count uint64)

//go:noescape
func mix1(x *mixState, v *uint32, count, mask uint64)

//go:noescape
func fill4avx2(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix4avx2(x *mixState, v *uint32, stride, count, mask uint64)

//go:noescape
func fill8avx2(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix8avx2(x *mixState, v *uint32, stride, count, mask uint64)

// labelKernels returns the kernels that the processor can run, the fastest first.
func labelKernels() (kernels []labelKernel) {
	if cpu.X86.HasAVX512F && cpu.X86.HasAVX512VL {
		kernels = append(kernels, labelKernel{name: "avx512", lanes: maxLanes, mix: mixAVX512})
	}
	if cpu.X86.HasAVX2 {
		kernels = append(kernels, labelKernel{name: "avx2", lanes: maxLanes, mix: mixAVX2})
	}
	return append(kernels, plainKernel())
}

func mixAVX512(states *[maxLanes]mixState, count int, memory *scratch, n uint64) {
	switch {
	case count > 4:
		mixSteps(&states[0], memory.lanes(maxLanes, n), n, fill8, mix8)
	case count > 1:
		mixSteps(&states[0], memory.lanes(4, n), n, fill4, mix4)
	default:
		mixSteps(&states[0], memory.lanes(1, n), n, fillOne, mixOneVector)
	}
}

func mixAVX2(states *[maxLanes]mixState, count int, memory *scratch, n uint64) {
	if count > 4 {
		mixSteps(&states[0], memory.lanes(maxLanes, n), n, fill8avx2, mix8avx2)
		return
	}
	mixFours(states, count, memory, n, fill4avx2, mix4avx2)
}

func fillOne(x *mixState, v *uint32, _, count uint64)            { fill1(x, v, count) }
func mixOneVector(x *mixState, v *uint32, _, count, mask uint64) { mix1(x, v, count, mask) }
