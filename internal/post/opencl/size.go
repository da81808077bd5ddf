package opencl

import (
	"fmt"
	"time"
)

// maxBuffers is the number of scratch buffers of the kernel. OpenCL guarantees that a buffer
// may have a quarter of a device's memory.
const maxBuffers = 4

// coreMemory is how much of a core's memory is used: some labels, one after another.
const coreMemory = 32 << 20

// size is how many labels a launch computes, and how many of them share a scratch buffer.
type size struct{ width, share, buffers uint64 }

// scratchMemory returns the bytes that all scratch buffers may have. Other programs need memory, too.
func (d *Device) scratchMemory() uint64 {
	memory := d.Memory - d.Memory/16
	if d.Kind == CPU {
		return min(memory, uint64(max(d.ComputeUnits, 1))*coreMemory)
	}
	return memory
}

// fit returns the largest useful size for labels that need scratch bytes each. Work groups
// have local work items.
func (d *Device) fit(scratch, local uint64) (size, error) {
	// More work items than a GPU can have in flight do not make it faster.
	units := uint64(max(d.ComputeUnits, 1))
	width := min(units*2048, d.scratchMemory()/scratch)
	perBuffer := roundDown(d.MaxAlloc/scratch, local)
	if width < local || perBuffer == 0 {
		return size{}, fmt.Errorf("%d labels need %d bytes each: more than the device has free", local, scratch)
	}
	buffers := min((width+perBuffer-1)/perBuffer, maxBuffers)
	share := min(roundDown(width/buffers, local), perBuffer)
	if share == 0 { // several buffers, but too few labels for them
		buffers = 1
		share = min(roundDown(width, local), perBuffer)
	}
	return d.sized(share, buffers, local), nil
}

// sized returns the size of a launch with buffers for share labels each, in whole waves. With a part of a wave, most
// compute units would wait for the few that have one group more.
func (d *Device) sized(share, buffers, local uint64) size {
	wave := d.wave(share*buffers, local)
	return size{width: share * buffers / wave * wave, share: share, buffers: buffers}
}

// wave returns the number of labels in one work group for each compute unit; in a single group if width labels are too
// few for that.
func (d *Device) wave(width, local uint64) uint64 {
	if wave := uint64(d.ComputeUnits) * local; wave > 0 && wave <= width {
		return wave
	}
	return local
}

// launchTime is how long a launch should take at most. The watchdog of a display resets a device after 2 seconds, and
// other devices wait for a slow one.
const launchTime = 500 * time.Millisecond

// timely returns the labels of the largest launch that takes about launchTime at most: whole waves, and at least one.
// It doubles them, so that no trial takes much longer.
func timely(wave, most uint64, try func(width uint64) (time.Duration, error)) (uint64, error) {
	for good, width := wave, wave; ; good, width = width, min(2*width, most) {
		switch took, err := try(width); {
		case took > launchTime:
			return max(good, uint64(float64(width/wave)*launchTime.Seconds()/took.Seconds())*wave), err
		case err != nil || width == most:
			return width, err
		}
	}
}
