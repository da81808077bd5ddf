package provider

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/pkg/post"
)

// Engine is the post.Engine of one provider. After an error or Close, Labels opens the provider again.
type Engine interface {
	post.Engine
	// Launch returns the number of labels that the last call computed at once. Multiples of it are fastest.
	Launch() uint64
	Close()
}

// Device is a provider that is used on its own: unlike in a Pool, nothing replaces it when it fails.
type Device struct {
	Provider
	Engine
}

// defaults returns the ids of all discrete GPUs, or else of all GPUs, or else of all OpenCL devices. The others are
// far slower, and use the cores and the memory that the drivers need.
func defaults(all []Provider) (ids []uint32) {
	discrete := slices.ContainsFunc(all, func(p Provider) bool { return p.GPU && !p.Integrated })
	for _, p := range all {
		isOfBestKind := p.GPU == all[0].GPU && (!discrete || !p.Integrated)
		if p.ID != CPU && isOfBestKind { // GPUs are first
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// Devices returns the providers with some ids, or the default ones; threads is for the cores.
func Devices(ids []uint32, threads int) (devices []Device, err error) {
	all, missing := List()
	if len(ids) == 0 {
		ids = defaults(all)
	}
	if len(ids) == 0 {
		return nil, fmt.Errorf("no OpenCL device: %w", cmp.Or(missing, errors.New("the drivers list none")))
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if id == CPU { // List returns the cores last
			devices = append(devices, Device{all[len(all)-1], cores{cpu.New(threads)}})
			continue
		}
		found, err := find(id)
		if err != nil {
			return nil, err
		}
		e, err := opencl.New(*found, opencl.Options{})
		if err != nil {
			return nil, err
		}
		devices = append(devices, Device{all[id], e})
	}
	return devices, nil
}

// cores is the Engine of the CPU.
type cores struct{ *cpu.Engine }

// Launch implements Engine.
func (cores) Launch() uint64 { return coresStep }

// Close implements Engine.
func (cores) Close() {}
