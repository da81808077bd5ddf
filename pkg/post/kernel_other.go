//go:build !amd64 && !arm64

package post

func labelKernels() []labelKernel { return []labelKernel{plainKernel()} }
