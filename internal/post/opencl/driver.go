package opencl

import (
	_ "embed"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"unsafe"

	"github.com/smeshery/smeshery/pkg/post"
)

//go:embed kernel.cl
var source string

var (
	errCompile   = errors.New("the kernel does not compile")
	errGroupSize = errors.New("the device does not support that work-group size")
)

// objects are released together, the last one first.
type objects []func()

func (o *objects) close() {
	for i := len(*o) - 1; i >= 0; i-- {
		(*o)[i]()
	}
	*o = nil
}

// own adds a new object, if there was no error.
func (o *objects) own(call string, h handle, code *int32, release func(handle) int32) (handle, error) {
	if err := status(call, *code); err != nil {
		return 0, err
	}
	*o = append(*o, func() { release(h) })
	return h, nil
}

// driver has the kernel on a device, and the memory for labels of one cost.
type driver struct {
	lib     *library
	device  *Device
	variant Variant
	kernel  handle
	context handle
	// Results are read on a queue of their own, while the next launch runs.
	launches, reads handle
	local           uint64 // work items of a group
	fixed           bool   // the variant is never changed
	chosen          uint64 // scrypt cost that the variant was chosen for
	variants        variants
	speeds          *sync.Map // see Engine
	program         objects

	n       uint64 // scrypt cost; 0 without memory
	scratch uint64 // bytes of a label
	size    size
	results [2]handle
	memory  objects
	// wasCramped is set once an allocation has got less than half of the memory that seemed to be free.
	wasCramped bool
}

// Properties of kernels, named as in cl.h.
const (
	kernelWorkGroupSize                  = 0x11B0
	kernelPreferredWorkGroupSizeMultiple = 0x11B3
)

// open creates the context and the queues, compiles the kernel, and chooses the size of work groups.
func (d *driver) open() (err error) {
	defer func() {
		if err != nil {
			d.program.close()
		}
	}()
	l := d.lib
	code := new(int32)
	if d.context, err = d.program.own("clCreateContext",
		l.createContext(nil, 1, &d.device.handle, 0, 0, code), code, l.releaseContext); err != nil {
		return err
	}
	for _, queue := range []*handle{&d.launches, &d.reads} {
		if *queue, err = d.program.own("clCreateCommandQueue",
			l.createQueue(d.context, d.device.handle, 0, code), code, l.releaseQueue); err != nil {
			return err
		}
	}
	program, err := d.compile()
	if err != nil {
		return err
	}
	if d.kernel, err = d.program.own("clCreateKernel", l.createKernel(program, "labels", code), code,
		l.releaseKernel); err != nil {
		return err
	}
	if d.local, err = d.groupSize(); err != nil {
		return err
	}
	if d.variant.Loop == Teams {
		return d.formTeams()
	}
	return nil
}

// groupSize returns the variant's work-group size, rounded up to whole warps.
func (d *driver) groupSize() (uint64, error) {
	warp, err := d.kernelProperty(kernelPreferredWorkGroupSizeMultiple)
	if err != nil || d.variant.GroupSize <= warp {
		return warp, err
	}
	size := roundUp(d.variant.GroupSize, warp)
	largest, err := d.kernelProperty(kernelWorkGroupSize)
	if err == nil && size > largest {
		err = fmt.Errorf("%w: %d, at most %d", errGroupSize, size, largest)
	}
	return size, err
}

// kernelProperty returns a size that is at least 1.
func (d *driver) kernelProperty(name uint32) (uint64, error) {
	var value uintptr
	code := d.lib.kernelInfo(d.kernel, d.device.handle, name, unsafe.Sizeof(value), unsafe.Pointer(&value), nil)
	return max(uint64(value), 1), status("clGetKernelWorkGroupInfo", code)
}

// formTeams makes groups of whole teams, and provides their local memory: for each work item a row of 9 × 16 bytes,
// and a slot of 4.
func (d *driver) formTeams() error {
	d.local = roundUp(d.local, 8)
	for i, bytes := range []uint64{9 * 16, 4} {
		code := d.lib.setArgument(d.kernel, uint32(argFirstLocalMemory+i), uintptr(d.local*bytes), nil)
		if err := status("clSetKernelArg", code); err != nil {
			return err
		}
	}
	return nil
}

func (d *driver) compile() (handle, error) {
	l := d.lib
	code := new(int32)
	text := []byte(source)
	length := uintptr(len(source))
	start := unsafe.Pointer(&text[0])
	program, err := d.program.own("clCreateProgramWithSource",
		l.createProgram(d.context, 1, &start, &length, code), code, l.releaseProgram)
	runtime.KeepAlive(text)
	if err != nil {
		return 0, err
	}
	options := d.variant.options()
	if err := status("clBuildProgram", l.build(program, 1, &d.device.handle, options, 0, 0)); err != nil {
		return 0, fmt.Errorf("%w: %w: %s", errCompile, err, buildLog(l, program, d.device.handle))
	}
	return program, nil
}

func buildLog(l *library, program, device handle) string {
	return text(func(room uintptr, out unsafe.Pointer, size *uintptr) int32 {
		return l.buildInfo(program, device, 0x1183, room, out, size)
	})
}

// scratchBytes returns the size in bytes of the stored states of a label.
func (d *driver) scratchBytes(n uint64) uint64 { return (n + d.variant.Gap - 1) / d.variant.Gap * 128 }

// prepare opens the device, if it is closed, with memory for the labels of a call.
func (d *driver) prepare(c *call) error {
	if d.program == nil {
		if err := d.open(); err != nil {
			return err
		}
	}
	if d.n != c.job.N {
		if err := d.allocate(c); err != nil {
			return err
		}
	}
	return d.setJobArguments(&c.job)
}

// allocate provides memory. Most drivers do not report how much other programs use, so it tries less and less.
func (d *driver) allocate(c *call) (err error) {
	d.release()
	d.scratch = d.scratchBytes(c.job.N)
	if d.size, err = d.freePart().fit(d.scratch, d.local); err != nil {
		return err
	}
	planned := d.size.share
	for {
		if err = d.reserve(c); err == nil {
			d.wasCramped = d.wasCramped || d.size.share < planned/2
			d.n = c.job.N
			return d.limitLaunchTime(c)
		}
		d.release()
		d.size = d.device.sized(roundDown(d.size.share*3/4, d.local), d.size.buffers, d.local)
		if !errors.Is(err, errMemory) || d.size.share == 0 {
			return err
		}
	}
}

// reserve creates the buffers, and uses them: many drivers allocate memory only then.
func (d *driver) reserve(c *call) (err error) {
	for i := range d.results {
		if d.results[i], err = d.buffer(d.size.width * post.LabelSize); err != nil {
			return err
		}
	}
	var states [maxBuffers]handle
	for i := range states {
		states[i] = states[0] // each argument needs a buffer, even if the kernel does not use it
		if uint64(i) < d.size.buffers {
			if states[i], err = d.buffer(d.size.share * d.scratch); err != nil {
				return err
			}
		}
		if err := argument(d, uint32(argFirstStates+i), states[i]); err != nil {
			return err
		}
	}
	// One label at the lowest cost is enough to make the driver allocate the buffers.
	if err := d.setJobArguments(&post.LabelJob{N: 2}); err != nil {
		return err
	}
	var out [post.LabelSize]byte
	return d.complete(launch{count: 1, result: d.results[0]}, out[:], c)
}

func (d *driver) buffer(bytes uint64) (handle, error) {
	code := new(int32)
	return d.memory.own("clCreateBuffer", d.lib.createBuffer(d.context, 1, uintptr(bytes), nil, code), code,
		d.lib.releaseBuffer)
}

func argument[T any](d *driver, index uint32, value T) error {
	return status("clSetKernelArg", d.lib.setArgument(d.kernel, index, unsafe.Sizeof(value), unsafe.Pointer(&value)))
}

func (d *driver) release() {
	d.memory.close()
	d.n = 0
}

func (d *driver) close() {
	d.release()
	d.program.close()
}
