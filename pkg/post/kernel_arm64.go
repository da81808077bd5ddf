package post

//go:noescape
func fill4neon(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix4neon(x *mixState, v *uint32, stride, count, mask uint64)

// labelKernels returns the kernels, the fastest first. Every arm64 processor has NEON.
func labelKernels() []labelKernel {
	return []labelKernel{{name: "neon", lanes: 4, mix: mixNEON}, plainKernel()}
}

func mixNEON(states *[maxLanes]mixState, count int, memory *scratch, n uint64) {
	mixFours(states, count, memory, n, fill4neon, mix4neon)
}
