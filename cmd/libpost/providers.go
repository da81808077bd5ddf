package main

// #define POST_TYPES_ONLY
// #include "post.h"
import "C"

import (
	"unsafe"

	"github.com/smeshery/smeshery/internal/post/opencl"
)

// gpus lists the GPUs. Other OpenCL devices are not part of this interface.
func gpus() (found []opencl.Device) {
	all, err := opencl.Devices()
	if err != nil {
		report(levelInfo, "no GPUs: %v", err)
	}
	for _, d := range all {
		if d.Kind == opencl.GPU {
			found = append(found, d)
		}
	}
	return found
}

//export get_providers_count
func get_providers_count() (count C.uintptr_t) {
	defer recovered("get_providers_count", &count, 1)
	return C.uintptr_t(len(gpus()) + 1)
}

//export get_providers
func get_providers(out *C.Provider, length C.uintptr_t) (result C.InitializeResult) {
	defer recovered("get_providers", &result, C.InitializeResult_FailedToGetProviders)
	if out == nil {
		return C.InitializeResult_InvalidArgument
	}
	var all []C.Provider
	for _, d := range gpus() {
		all = append(all, describe(d.String(), C.uint32_t(d.ID), C.DeviceClass_GPU))
	}
	all = append(all, describe("[CPU] scrypt-jane", C.CPU_PROVIDER_ID, C.DeviceClass_CPU))
	copy(unsafe.Slice(out, min(length, C.uintptr_t(len(all)))), all)
	return C.InitializeResult_Ok
}

func describe(name string, id C.uint32_t, class C.DeviceClass) C.Provider {
	p := C.Provider{id: id, class_: class}
	for i := range min(len(name), len(p.name)-1) {
		p.name[i] = C.char(name[i])
	}
	return p
}
