package sha256x

import "github.com/klauspost/cpuid/v2"

func supported() bool {
	return cpuid.CPU.Supports(cpuid.SHA, cpuid.SSSE3, cpuid.SSE4)
}
