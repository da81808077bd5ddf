//go:build amd64 || arm64

package post

// kernelStep is the number of iterations between two points at which the Go scheduler
// may stop the goroutine: a few tenths of a millisecond.
const kernelStep = 1024

// The two halves of a vector kernel, for count iterations. The scratch memory of its lanes begins
// at v, stride bytes apart.
type (
	fillFunc func(x *mixState, v *uint32, stride, count uint64)
	mixFunc  func(x *mixState, v *uint32, stride, count, mask uint64)
)

// mixFours mixes states with a kernel of four lanes.
func mixFours(states *[maxLanes]mixState, count int, memory *scratch, n uint64, fill fillFunc, mix mixFunc) {
	if count == 1 {
		mixPlain(states, count, memory, n)
		return
	}
	for l := 0; l < count; l += 4 {
		mixSteps(&states[l], memory.lanes(4, n), n, fill, mix)
	}
}

// mixSteps runs both halves of a kernel in steps.
func mixSteps(x *mixState, v []uint32, n uint64, fill fillFunc, mix mixFunc) {
	stride := uint64(4 * laneWords(n))
	for done := uint64(0); done < n; done += kernelStep {
		fill(x, &v[32*done], stride, min(kernelStep, n-done))
	}
	for done := uint64(0); done < n; done += kernelStep {
		mix(x, &v[0], stride, min(kernelStep, n-done), n-1)
	}
}
