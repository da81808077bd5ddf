package opencl

import (
	"os"
	"unsafe"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// hostShare is the divisor of the host's available memory that an integrated GPU or a CPU device may use. Intel's
// driver reports almost all RAM as device memory, but the node and Postgres need it too.
const hostShare = 4

// deviceGlobalFreeMemoryAMD is CL_DEVICE_GLOBAL_FREE_MEMORY_AMD: the free memory and its largest block, in KiB.
const deviceGlobalFreeMemoryAMD = 0x4039

// availableHostMemory returns the bytes that this process can still get without swapping.
func availableHostMemory() uint64 {
	const largePages = false
	return uint64(hostos.AvailableMemory(os.DirFS("/"), largePages))
}

// freePart returns the device with only the memory that may be allocated now. A failed allocation cannot be relied on
// to find that out: ROCm moves a buffer that does not fit to the host, and an integrated GPU makes the host swap.
func (d *driver) freePart() *Device {
	free := *d.device
	var kib [2]uintptr
	if d.lib.deviceInfo(free.handle, deviceGlobalFreeMemoryAMD, unsafe.Sizeof(kib), unsafe.Pointer(&kib), nil) == 0 {
		free.Memory = min(free.Memory>>10, uint64(kib[0])) << 10
	}
	if free.Integrated || free.Kind == CPU {
		free.Memory = min(free.Memory, d.lib.hostMemory()/hostShare)
	}
	return &free
}
