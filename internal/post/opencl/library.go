package opencl

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"unsafe"

	"github.com/ebitengine/purego"
)

// ErrUnavailable means that this machine has no OpenCL library, or no driver. The text
// names what to install.
var ErrUnavailable = errors.New("opencl: not available")

// handle is an object of OpenCL.
type handle uintptr

// library has the functions of libOpenCL that are used here.
type library struct {
	platforms     func(room uint32, out *handle, count *uint32) int32
	platformInfo  func(platform handle, name uint32, room uintptr, out unsafe.Pointer, size *uintptr) int32
	devices       func(platform handle, kind uint64, room uint32, out *handle, count *uint32) int32
	deviceInfo    func(device handle, name uint32, room uintptr, out unsafe.Pointer, size *uintptr) int32
	createContext func(
		properties unsafe.Pointer, count uint32, devices *handle, notify, data uintptr, code *int32,
	) handle
	createQueue   func(context, device handle, properties uint64, code *int32) handle
	createProgram func(context handle, count uint32, sources *unsafe.Pointer, sizes *uintptr, code *int32) handle
	build         func(program handle, count uint32, devices *handle, options string, notify, data uintptr) int32
	buildInfo     func(program, device handle, name uint32, room uintptr, out unsafe.Pointer, size *uintptr) int32
	createKernel  func(program handle, name string, code *int32) handle
	kernelInfo    func(kernel, device handle, name uint32, room uintptr, out unsafe.Pointer, size *uintptr) int32
	setArgument   func(kernel handle, index uint32, size uintptr, value unsafe.Pointer) int32
	createBuffer  func(context handle, flags uint64, size uintptr, host unsafe.Pointer, code *int32) handle
	launch        func(
		queue, kernel handle, dimensions uint32, offset, global, local *uintptr, waits uint32, wait, event *handle,
	) int32
	read func(
		queue, buffer handle, blocking uint32, offset, size uintptr, out unsafe.Pointer, waits uint32,
		wait, event *handle,
	) int32
	flush     func(queue handle) int32
	eventInfo func(event handle, name uint32, room uintptr, out unsafe.Pointer, size *uintptr) int32

	releaseContext, releaseQueue, releaseProgram, releaseKernel, releaseBuffer, releaseEvent func(object handle) int32

	// hostMemory returns the available memory of the machine, in bytes.
	hostMemory func() uint64
}

// load opens the library once per process.
var load = sync.OnceValues(func() (*library, error) {
	if static {
		return nil, fmt.Errorf("%w: this binary is statically linked and cannot load drivers; "+
			"use the smeshery-opencl image",
			ErrUnavailable)
	}
	names := []string{"libOpenCL.so.1", "libOpenCL.so"}
	switch runtime.GOOS {
	case "windows":
		names = []string{"OpenCL.dll"}
	case "darwin":
		names = []string{"/System/Library/Frameworks/OpenCL.framework/OpenCL"}
	}
	for _, name := range names {
		if opened, err := openLibrary(name); err == nil {
			return bind(opened)
		}
	}
	return nil, fmt.Errorf("%w: %s is missing; install the device's driver and, on Debian, ocl-icd-libopencl1",
		ErrUnavailable, names[0])
})

func bind(opened uintptr) (*library, error) {
	l := &library{hostMemory: availableHostMemory}
	for name, function := range map[string]any{
		"clGetPlatformIDs": &l.platforms, "clGetPlatformInfo": &l.platformInfo,
		"clGetDeviceIDs": &l.devices, "clGetDeviceInfo": &l.deviceInfo,
		"clCreateContext": &l.createContext, "clReleaseContext": &l.releaseContext,
		"clCreateCommandQueue": &l.createQueue, "clReleaseCommandQueue": &l.releaseQueue,
		"clCreateProgramWithSource": &l.createProgram, "clReleaseProgram": &l.releaseProgram,
		"clBuildProgram": &l.build, "clGetProgramBuildInfo": &l.buildInfo,
		"clCreateKernel": &l.createKernel, "clReleaseKernel": &l.releaseKernel,
		"clGetKernelWorkGroupInfo": &l.kernelInfo, "clSetKernelArg": &l.setArgument,
		"clCreateBuffer": &l.createBuffer, "clReleaseMemObject": &l.releaseBuffer,
		"clEnqueueNDRangeKernel": &l.launch, "clEnqueueReadBuffer": &l.read,
		"clFlush":        &l.flush,
		"clGetEventInfo": &l.eventInfo, "clReleaseEvent": &l.releaseEvent,
	} {
		symbol, err := findSymbol(opened, name)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		purego.RegisterFunc(function, symbol)
	}
	return l, nil
}

// errMemory means that a device has less free memory than requested.
var errMemory = errors.New("not enough memory")

// status returns an error for any other code than success.
func status(call string, code int32) error {
	if code == 0 {
		return nil
	}
	name, ok := map[int32]string{
		-2: "device not available", -3: "compiler not available", -4: "allocation failed",
		-5: "out of resources", -6: "out of host memory", -11: "the kernel does not compile",
		-14: "an earlier command failed", -36: "the queue is invalid", -61: "invalid buffer size",
	}[code]
	if !ok {
		name = "failed"
	}
	outOfMemory := code == -4 || code == -5 || code == -6 || code == -61
	if outOfMemory {
		return fmt.Errorf("%s: %w: %s (%d)", call, errMemory, name, code)
	}
	return fmt.Errorf("%s: %s (%d)", call, name, code)
}

// text reads a property of OpenCL that is a string.
func text(read func(room uintptr, out unsafe.Pointer, size *uintptr) int32) string {
	var size uintptr
	if read(0, nil, &size) != 0 || size == 0 {
		return ""
	}
	out := make([]byte, size)
	if read(size, unsafe.Pointer(&out[0]), nil) != 0 {
		return ""
	}
	return string(out[:size-1]) // without the terminator
}
