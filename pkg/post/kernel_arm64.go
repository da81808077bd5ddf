package post

//go:noescape
func fill4neon(x *mixState, v *uint32, stride, count uint64)

//go:noescape
func mix4neon(x *mixState, v *uint32, stride, count, mask uint64)

// labelKernels returns the kernels, the fastest first. Every arm64 processor has NEON.
func labelKernels() []labelKernel {
	return []labelKernel{fourLanes("neon", fill4neon, mix4neon), plainKernel()}
}
