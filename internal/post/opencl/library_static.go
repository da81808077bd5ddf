//go:build static

package opencl

// A driver would bring a second C library into a static program.
const static = true
