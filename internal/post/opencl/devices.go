package opencl

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"unsafe"
)

// Environment variables with regular expressions of platforms and devices to leave out, as
// for postcli.
const (
	PlatformsBlacklist = "POST_OCL_PLATFORMS_BLACKLIST"
	DevicesBlacklist   = "POST_OCL_DEVICES_BLACKLIST"
)

// Kind is a kind of device.
type Kind uint64

// Kinds, by their bits in OpenCL.
const (
	CPU         Kind = 1 << 1
	GPU         Kind = 1 << 2
	Accelerator Kind = 1 << 3
)

// String implements fmt.Stringer.
func (k Kind) String() string {
	switch k {
	case CPU:
		return "CPU"
	case GPU:
		return "GPU"
	default:
		return "ACCELERATOR"
	}
}

// Device is an OpenCL device.
type Device struct {
	// ID is the provider's id: the position among all GPUs, as for postcli. Devices of other
	// kinds come after them. It changes with the drivers and the environment.
	ID             uint32
	Platform, Name string
	Driver         string // version
	Kind           Kind
	Memory         uint64 // bytes
	MaxAlloc       uint64 // bytes of the largest buffer
	ComputeUnits   uint32
	// Integrated is set for a GPU that uses the memory of the machine.
	Integrated bool
	handle     handle
}

// String returns the name by which other tools list the device (spec 02 §13.1).
func (d *Device) String() string { return fmt.Sprintf("[%s] %s/%s", d.Kind, d.Platform, d.Name) }

// Devices lists the devices, GPUs first. It fails with ErrUnavailable without a library or
// without any driver.
func Devices() ([]Device, error) {
	l, err := load()
	if err != nil {
		return nil, err
	}
	listing.Lock()
	defer listing.Unlock()
	return l.list()
}

// listing lets one caller at a time list devices. PoCL initializes them in the first call, and gives a
// concurrent one devices that crash the process.
var listing sync.Mutex

// Properties of platforms and devices, named as in cl.h.
const (
	platformName            = 0x0902
	deviceType              = 0x1000
	deviceMaxComputeUnits   = 0x1002
	deviceMaxMemAllocSize   = 0x1010
	deviceGlobalMemSize     = 0x101F
	deviceName              = 0x102B
	driverVersion           = 0x102D
	deviceHostUnifiedMemory = 0x1035
)

// list returns the devices that no blacklist hides. It numbers them, beginning with the GPUs.
func (l *library) list() (all []Device, err error) {
	var platforms [64]handle
	var count uint32
	if code := l.platforms(uint32(len(platforms)), &platforms[0], &count); code != 0 || count == 0 {
		return nil, fmt.Errorf("%w: libOpenCL found no driver; install the device's driver", ErrUnavailable)
	}
	hidden := blacklist(PlatformsBlacklist)
	for _, kinds := range []Kind{GPU, CPU | Accelerator} {
		for _, p := range platforms[:min(int(count), len(platforms))] {
			name := text(func(room uintptr, out unsafe.Pointer, size *uintptr) int32 {
				return l.platformInfo(p, platformName, room, out, size)
			})
			if !hidden(name) {
				all = append(all, l.listPlatform(p, name, kinds)...)
			}
		}
	}
	for i := range all {
		all[i].ID = uint32(i)
	}
	return all, nil
}

func (l *library) listPlatform(platform handle, name string, kinds Kind) (found []Device) {
	var devices [64]handle
	var count uint32
	if l.devices(platform, uint64(kinds), uint32(len(devices)), &devices[0], &count) != 0 {
		return nil // there are none of these kinds
	}
	hidden := blacklist(DevicesBlacklist)
	for _, h := range devices[:min(int(count), len(devices))] {
		if d := l.describe(h); !hidden(d.Name) {
			d.Platform = name
			found = append(found, d)
		}
	}
	return found
}

func (l *library) describe(h handle) Device {
	property := func(name uint32) string {
		return strings.TrimSpace(text(func(room uintptr, out unsafe.Pointer, size *uintptr) int32 {
			return l.deviceInfo(h, name, room, out, size)
		}))
	}
	d := Device{handle: h, Name: property(deviceName), Driver: property(driverVersion)}
	// What a driver does not report stays zero.
	_ = l.deviceInfo(h, deviceType, 8, unsafe.Pointer(&d.Kind), nil)
	_ = l.deviceInfo(h, deviceGlobalMemSize, 8, unsafe.Pointer(&d.Memory), nil)
	_ = l.deviceInfo(h, deviceMaxMemAllocSize, 8, unsafe.Pointer(&d.MaxAlloc), nil)
	_ = l.deviceInfo(h, deviceMaxComputeUnits, 4, unsafe.Pointer(&d.ComputeUnits), nil)
	d.Kind &= CPU | GPU | Accelerator // without the bit of default devices
	var unified uint32
	_ = l.deviceInfo(h, deviceHostUnifiedMemory, 4, unsafe.Pointer(&unified), nil)
	d.Integrated = d.Kind == GPU && unified != 0
	return d
}

// blacklist returns the filter of a variable. Without a valid expression nothing is hidden.
func blacklist(variable string) func(name string) bool {
	text := os.Getenv(variable)
	expression, err := regexp.Compile(text)
	if text == "" || err != nil {
		return func(string) bool { return false }
	}
	return expression.MatchString
}
