//go:build !static

package opencl

const static = false
