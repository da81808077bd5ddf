package opencl

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
)

// faulty returns an engine whose copy of the library may be changed.
func faulty(t *testing.T) *Engine {
	e := engine(t, Options{})
	e.lib = new(*e.lib)
	e.reset()
	return e
}

func requireLabels(t *testing.T, e *Engine, n uint64) {
	t.Helper()
	got, expected := make([]byte, 300*post.LabelSize), make([]byte, 300*post.LabelSize)
	_, err := e.Labels(post.LabelJob{N: n}, got)
	require.NoError(t, err)
	_, err = cpu.New(1).Labels(post.LabelJob{N: n}, expected)
	require.NoError(t, err)
	require.Equal(t, expected, got)
}

func TestEngine_ReopensAfterFault(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	requireLabels(t, e, 4)
	sound := *e.lib
	for name, c := range map[string]struct {
		spoil func(l *library)
		err   string
	}{
		"lost": {func(l *library) {
			l.launch = func(handle, handle, uint32, *uintptr, *uintptr, *uintptr, uint32, *handle, *handle) int32 {
				return -36
			}
		}, "clEnqueueNDRangeKernel: the queue is invalid (-36)"},
		"kernel fails": {func(l *library) {
			l.eventInfo = func(_ handle, _ uint32, _ uintptr, out unsafe.Pointer, _ *uintptr) int32 {
				*(*int32)(out) = -9999
				return 0
			}
		}, "failed (-9999)"},
		"wrong labels": {func(l *library) {
			l.read = func(
				q, b handle, blocking uint32, offset, size uintptr, out unsafe.Pointer, waits uint32,
				wait, event *handle,
			) int32 {
				code := sound.read(q, b, blocking, offset, size, out, waits, wait, event)
				for i := uintptr(0); i < size; i += post.LabelSize {
					*(*byte)(unsafe.Add(out, i)) ^= 1
				}
				return code
			}
		}, ErrWrongLabel.Error()},
	} {
		c.spoil(e.lib)
		_, err := e.Labels(post.LabelJob{N: 4}, make([]byte, 300*post.LabelSize))
		require.ErrorContains(t, err, c.err, name)
		require.ErrorContains(t, err, e.device.String(), name)
		*e.lib = sound
		requireLabels(t, e, 4)
	}
}

func TestEngine_Hangs(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	requireLabels(t, e, 4)
	sound, timeout := *e.lib, e.opts.Timeout
	e.lib.eventInfo = func(_ handle, _ uint32, _ uintptr, out unsafe.Pointer, _ *uintptr) int32 {
		*(*int32)(out) = 1 // running
		return 0
	}
	hung := e.driver
	e.opts.Timeout = 10 * time.Millisecond
	out := make([]byte, 10*post.LabelSize)
	_, err := e.Labels(post.LabelJob{N: 4}, out)
	require.ErrorIs(t, err, ErrHung)
	require.NotSame(t, hung, e.driver)
	e.lib = &sound
	e.reset()
	e.opts.Timeout = timeout
	requireLabels(t, e, 4)
	require.Equal(t, make([]byte, len(out)), out, "the output belongs to the caller again")
}

func TestEngine_DoesNotWaitForADriverThatHangsWhileClosing(t *testing.T) {
	needs.OpenCL(t)
	resume := make(chan struct{})
	defer close(resume)
	hanging := func() *Engine {
		e := faulty(t)
		release := e.lib.releaseContext
		e.lib.releaseContext = func(context handle) int32 {
			<-resume
			return release(context)
		}
		requireLabels(t, e, 4)
		e.opts.Timeout = 10 * time.Millisecond
		return e
	}

	e := hanging()
	hung := e.driver
	e.Close()
	require.NotSame(t, hung, e.driver)

	e = hanging()
	e.lib.launch = func(handle, handle, uint32, *uintptr, *uintptr, *uintptr, uint32, *handle, *handle) int32 {
		return -36
	}
	_, err := e.Labels(post.LabelJob{N: 4}, make([]byte, post.LabelSize))
	require.ErrorIs(t, err, ErrHung)
}

func TestEngine_UsesFreeMemory(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	const free = 64 * 8 * 128
	create := e.lib.createBuffer
	e.lib.createBuffer = func(context handle, flags uint64, size uintptr, host unsafe.Pointer, code *int32) handle {
		if size > free {
			*code = -4
			return 0
		}
		return create(context, flags, size, host, code)
	}
	requireLabels(t, e, 8)
	require.LessOrEqual(t, e.driver.size.share*8*128, uint64(free))
	require.Greater(t, e.driver.size.share*8*128, uint64(free/2))
}

func TestVariant_MeasuredOnce(t *testing.T) {
	needs.OpenCL(t)
	path := filepath.Join(t.TempDir(), "smeshery", "opencl.json")
	first := engine(t, Options{Cache: path})
	requireLabels(t, first, minCost)
	key := first.driver.variantKey(minCost)
	v, ok := variants{path}.get(key)
	require.True(t, ok)
	require.Equal(t, first.driver.variant, v)

	other := Variant{Gap: 16, Loop: Plain, Grouped: true}
	require.NoError(t, variants{path}.put(key, other))
	second := engine(t, Options{Cache: path})
	requireLabels(t, second, minCost)
	require.Equal(t, other, second.driver.variant)

	require.NoError(t, os.WriteFile(path, []byte("{"), 0o600))
	_, ok = variants{path}.get(key)
	require.False(t, ok)
}

// A variant that a driver compiles wrongly may well be the fastest.
func TestVariant_WrongOneIsNotChosen(t *testing.T) {
	needs.OpenCL(t)
	e := engine(t, Options{Cache: filepath.Join(t.TempDir(), "opencl.json")})
	e.lib = new(*e.lib)
	e.reset()
	sound, teams := *e.lib, false
	e.lib.build = func(program handle, count uint32, devices *handle, options string, notify, data uintptr) int32 {
		teams = strings.Contains(options, "TEAMS")
		return sound.build(program, count, devices, options, notify, data)
	}
	e.lib.setArgument = func(kernel handle, index uint32, size uintptr, value unsafe.Pointer) int32 {
		if teams && index == 0 {
			value = unsafe.Pointer(new(uint32(2))) // the scrypt cost
		}
		return sound.setArgument(kernel, index, size, value)
	}
	requireLabels(t, e, minCost)
	require.NotEqual(t, Teams, e.driver.variant.Loop)
}

func TestVariant_FailedOnesDiscardNoOthers(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	e.driver.fixed, e.driver.variants.path = false, filepath.Join(t.TempDir(), "opencl.json")
	require.NoError(t, e.prepare(minCost))
	build, first := e.lib.build, newCall(post.LabelJob{N: minCost}, nil, e.labeler)
	e.lib.build = func(program handle, count uint32, devices *handle, options string, notify, data uintptr) int32 {
		switch options {
		case Variant{Gap: 2, Loop: Plain}.options():
			return build(program, count, devices, options, notify, data)
		case Variant{Gap: 4, Loop: Plain}.options():
			first.abandon() // as if it hung; a second time would panic
		}
		return -5
	}
	require.ErrorIs(t, e.driver.compute(first), ErrHung)
	requireLabels(t, e, minCost)
	require.Equal(t, Variant{Gap: 2, Loop: Plain}, e.driver.variant)
	require.NoFileExists(t, e.driver.variants.path, "the next process tries the one that hung")
}

// A driver that cuts an index to 32 bits computes the first 64 GiB correctly.
func TestExamine_FindsWrongLabelsAbove32Bits(t *testing.T) {
	needs.OpenCL(t)
	e := faulty(t)
	found, err := e.examine(4)
	require.NoError(t, err)
	require.True(t, found.Exact && found.ExactAbove32Bits)
	require.Positive(t, found.Speed)

	sound := *e.lib
	e.lib.setArgument = func(kernel handle, index uint32, size uintptr, value unsafe.Pointer) int32 {
		if index == argFirstLabel {
			value = unsafe.Pointer(new(*(*uint64)(value) % (1 << 32)))
		}
		return sound.setArgument(kernel, index, size, value)
	}
	found, err = e.examine(4)
	require.ErrorIs(t, err, ErrWrongLabel)
	require.Equal(t, Findings{Exact: true}, found)
}
