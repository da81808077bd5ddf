package opencl

import (
	"path/filepath"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
)

const mebibyte, gibibyte = 1 << 20, 1 << 30

// standIn is a driver that computes nothing, and accepts buffers of any size, as those of Intel and AMD do.
type standIn struct {
	// free is reported with AMD's extension, unless it is 0. host is the available memory of the machine.
	free, host uint64
	// largestGroup is the limit of work-group sizes. A warp has 32 work items.
	largestGroup uintptr
	allocated    uint64
}

func (s *standIn) deviceInfo(_ handle, name uint32, _ uintptr, out unsafe.Pointer, _ *uintptr) int32 {
	const invalidValue = -30
	if name != deviceGlobalFreeMemoryAMD || s.free == 0 {
		return invalidValue
	}
	*(*[2]uintptr)(out) = [2]uintptr{uintptr(s.free >> 10), uintptr(s.free >> 10)}
	return 0
}

func (s *standIn) kernelInfo(_, _ handle, name uint32, _ uintptr, out unsafe.Pointer, _ *uintptr) int32 {
	*(*uintptr)(out) = 32
	if name == kernelWorkGroupSize {
		*(*uintptr)(out) = s.largestGroup
	}
	return 0
}

func (s *standIn) driverOf(device Device) *driver {
	release := func(handle) int32 { return 0 }
	return &driver{device: &device, variant: Variant{Gap: firstGap, Loop: Plain}, local: 32, lib: &library{
		deviceInfo: s.deviceInfo, kernelInfo: s.kernelInfo, hostMemory: func() uint64 { return s.host },
		createBuffer: func(_ handle, _ uint64, size uintptr, _ unsafe.Pointer, _ *int32) handle {
			s.allocated += uint64(size)
			return 1
		},
		setArgument: func(handle, uint32, uintptr, unsafe.Pointer) int32 { return 0 },
		launch: func(handle, handle, uint32, *uintptr, *uintptr, *uintptr, uint32, *handle, *handle) int32 {
			return 0
		},
		eventInfo: func(handle, uint32, uintptr, unsafe.Pointer, *uintptr) int32 { return 0 },
		read: func(handle, handle, uint32, uintptr, uintptr, unsafe.Pointer, uint32, *handle, *handle) int32 {
			return 0
		},
		flush: release, releaseEvent: release, releaseBuffer: release,
	}}
}

func allocateForMainnet(d *driver) error {
	return d.allocate(newCall(post.LabelJob{N: 8192}, nil, nil))
}

// Intel's driver reports 94 % of the RAM less 450 MiB, and allows buffers of half of that, below 4 GiB.
func TestAllocate_IntegratedGPULeavesMostMemoryToTheHost(t *testing.T) {
	for _, ram := range []uint64{8 * gibibyte, 16 * gibibyte, 32 * gibibyte} {
		reported := ram*94/100 - 450*mebibyte
		intel := &standIn{host: ram - 2*gibibyte}
		require.NoError(t, allocateForMainnet(intel.driverOf(Device{
			Kind: GPU, Integrated: true, ComputeUnits: 24, Memory: reported, MaxAlloc: min(reported/2, 4*gibibyte-8192),
		})))
		require.LessOrEqual(t, intel.allocated, intel.host/4)
		require.Greater(t, intel.allocated, intel.host/5)
	}
}

var radeon = Device{Kind: GPU, ComputeUnits: 42, Memory: 20 * gibibyte, MaxAlloc: 17 * gibibyte}

// ROCm would put a buffer that does not fit into host memory, and report success.
func TestAllocate_StaysWithinTheFreeMemoryOfAnAMDCard(t *testing.T) {
	for _, used := range []uint64{256 * mebibyte, 1536 * mebibyte, 18 * gibibyte} {
		rocm := &standIn{free: radeon.Memory - used}
		require.NoError(t, allocateForMainnet(rocm.driverOf(radeon)))
		require.Less(t, rocm.allocated, rocm.free)
		require.Greater(t, rocm.allocated, rocm.free*9/10)
	}
	full := &standIn{free: mebibyte}
	require.ErrorContains(t, allocateForMainnet(full.driverOf(radeon)), "more than the device has free")
	require.Zero(t, full.allocated)
}

func TestAllocate_DiscreteGPUIgnoresTheHostsMemory(t *testing.T) {
	nvidia := &standIn{host: gibibyte}
	geforce := Device{Kind: GPU, ComputeUnits: 82, Memory: 24 * gibibyte, MaxAlloc: 6 * gibibyte}
	require.NoError(t, allocateForMainnet(nvidia.driverOf(geforce)))
	require.Greater(t, nvidia.allocated, uint64(22*gibibyte))
}

func TestVariant_IsStoredForTheFreeMemoryOfItsMeasurement(t *testing.T) {
	keyWith := func(used uint64) string {
		return (&standIn{free: radeon.Memory - used}).driverOf(radeon).variantKey(8192)
	}
	require.Equal(t, keyWith(0), keyWith(256*mebibyte))
	require.NotEqual(t, keyWith(0), keyWith(10*gibibyte))
}

// NVIDIA's driver tells only by failed allocations that another program has the memory.
func TestVariant_IsNotStoredAfterACrampedMeasurement(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	e.driver.fixed, e.driver.variants.path = false, filepath.Join(t.TempDir(), "opencl.json")
	sound := *e.lib
	e.lib.build = func(program handle, count uint32, devices *handle, options string, notify, data uintptr) int32 {
		if options != (Variant{Gap: firstGap, Loop: Plain}).options() {
			return -11 // this keeps the search short
		}
		return sound.build(program, count, devices, options, notify, data)
	}
	e.lib.createBuffer = func(context handle, flags uint64, size uintptr, host unsafe.Pointer, code *int32) handle {
		if size > coreMemory/4 {
			*code = -4
			return 0
		}
		return sound.createBuffer(context, flags, size, host, code)
	}
	requireLabels(t, e, minCost)
	require.NoFileExists(t, e.driver.variants.path)
}

func TestGroupSize_IsOneThatTheDeviceSupports(t *testing.T) {
	d := (&standIn{largestGroup: 64}).driverOf(radeon)
	for requested, expected := range map[uint64]uint64{0: 32, 64: 64} {
		d.variant.GroupSize = requested
		size, err := d.groupSize()
		require.NoError(t, err)
		require.Equal(t, expected, size)
	}
	d.variant.GroupSize = 128
	_, err := d.groupSize()
	require.ErrorIs(t, err, errGroupSize)
	require.True(t, isConclusive(0, err), "the other variants are still stored")
}
