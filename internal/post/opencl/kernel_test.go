package opencl

import (
	"cmp"
	"flag"
	"os/exec"
	"strings"
	"testing"
	"unsafe"

	"github.com/ebitengine/purego"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

// scripts/kernels sets these.
var (
	nvidia = flag.String("nvidia", "", "path of libnvidia-compiler.so")
	clang  = flag.String("clang", "", "clang with AMD's targets")
	device = flag.String("device", "", "part of the name of the first device, which runs all variants like a GPU")
)

// eachVariant runs a test for the variants of a kind of device. Those of a CPU are all that compile differently.
func eachVariant(t *testing.T, tool string, kind Kind, test func(*testing.T, Variant)) {
	if tool == "" {
		t.Skip("make e2e SUITE=kernels runs this test")
	}
	for _, v := range (&Device{Kind: kind}).Variants() {
		t.Run(v.String(), func(t *testing.T) { test(t, v) })
	}
}

func goString(start *byte) string {
	n := 0
	for start != nil && *(*byte)(unsafe.Add(unsafe.Pointer(start), n)) != 0 {
		n++
	}
	return unsafe.String(start, n)
}

// The compiler of NVIDIA's driver needs no GPU.
func TestKernel_CompilesForNVIDIA(t *testing.T) {
	eachVariant(t, *nvidia, CPU, func(t *testing.T, v Variant) {
		opened, err := openLibrary(*nvidia)
		require.NoError(t, err)
		var compile func(sources **byte, count uint32, sizes *uintptr, options string, log, ptx **byte) int32
		purego.RegisterLibFunc(&compile, opened, "NvCliCompileProgram")
		for _, architecture := range []string{"sm_61", "sm_86"} {
			var log, ptx *byte
			code := compile(new(unsafe.StringData(source+"\x00")), 1, new(uintptr(len(source))),
				v.options()+" -cl-nv-cstd=CL1.2 -nv-m64 -cl-nv-arch "+architecture, &log, &ptx)
			require.Zero(t, code, goString(log))
			require.Contains(t, goString(ptx), ".entry labels")
		}
	})
}

// AMD's drivers compile with clang. Their library of built-in functions is not linked here.
func TestKernel_CompilesForAMD(t *testing.T) {
	eachVariant(t, *clang, CPU, func(t *testing.T, v Variant) {
		for _, target := range []string{"-mcpu=gfx803 -cl-std=CL1.2", "-mcpu=gfx1030 -cl-std=CL2.0"} {
			args := "-target amdgcn-amd-amdhsa -nogpulib -O3 -Wall -Werror -S -o - kernel.cl " + target
			out, err := exec.Command(*clang, strings.Fields(args+" "+v.options())...).CombinedOutput()
			require.NoError(t, err, "%s", out)
			require.Contains(t, string(out), ".amdhsa_kernel labels")
		}
	})
}

// GPUs have another layout of memory than CPUs, in four buffers. The indices cross 2^32.
func TestKernel_RunsLikeOnAGPU(t *testing.T) {
	eachVariant(t, *device, GPU, func(t *testing.T, v Variant) {
		e := engine(t, Options{Variant: v})
		require.Contains(t, e.device.String(), *device)
		require.NoError(t, e.driver.open())
		group := cmp.Or(v.GroupSize, 16)
		e.driver.local = group
		if v.Loop == Teams {
			require.NoError(t, e.driver.formTeams())
		}
		job := post.LabelJob{Commitment: [32]byte{1, 2, 31: 3}, N: 32, Start: 1<<32 - 20}
		d := &e.device
		d.Kind, d.ComputeUnits, d.MaxAlloc = GPU, 2, 2*group*e.driver.scratchBytes(job.N)
		d.Memory = 5 * d.MaxAlloc
		got := make([]byte, (8*group-3)*post.LabelSize)
		_, err := e.Labels(job, got)
		require.NoError(t, err)
		require.Equal(t, size{width: 8 * group, share: 2 * group, buffers: maxBuffers}, e.driver.size)
		expected := make([]byte, len(got))
		e.labeler.Range(job.Commitment, job.Start, expected, nil)
		require.Equal(t, expected, got)
	})
}
