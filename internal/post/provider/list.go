package provider

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"time"

	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/pkg/post"
)

// CPU is the id of the machine's cores.
const CPU uint32 = math.MaxUint32

// ErrUnknown means that no provider has the id.
var ErrUnknown = errors.New("unknown PoST provider")

// Provider describes something that computes labels. Sizes are in bytes, and zero for the
// cores.
type Provider struct {
	ID           uint32 `json:"id"`
	Name         string `json:"name"`
	GPU          bool   `json:"gpu"`
	Integrated   bool   `json:"integrated,omitempty"`
	ComputeUnits int    `json:"compute_units"`
	Memory       uint64 `json:"memory,omitempty"`
	MaxAlloc     uint64 `json:"max_allocation,omitempty"`
	// Driver is the version of the OpenCL driver.
	Driver string `json:"driver,omitempty"`
	device *opencl.Device
}

// List returns all providers, the cores last. If there are no OpenCL devices because a library
// or a driver is missing, the error says so, next to the cores.
func List() ([]Provider, error) {
	devices, err := opencl.Devices()
	out := make([]Provider, 0, len(devices)+1)
	for _, d := range devices {
		out = append(out, Provider{
			ID: d.ID, Name: d.String(), GPU: d.Kind == opencl.GPU, ComputeUnits: int(d.ComputeUnits),
			Memory: d.Memory, MaxAlloc: d.MaxAlloc, Integrated: d.Integrated, Driver: d.Driver, device: &d,
		})
	}
	return append(out, Provider{ID: CPU, Name: "[CPU] smeshery", ComputeUnits: runtime.GOMAXPROCS(0)}), err
}

// Check returns ErrUnknown, with the reason, unless an OpenCL device has the id.
func Check(id uint32) error {
	_, err := find(id)
	return err
}

func find(id uint32) (*opencl.Device, error) {
	all, err := List()
	for _, p := range all {
		if p.ID == id && p.device != nil {
			return p.device, nil
		}
	}
	if err == nil {
		err = fmt.Errorf("there are %d OpenCL devices", len(all)-1)
	}
	return nil, fmt.Errorf("%w %d: %w", ErrUnknown, id, err)
}

// Speed returns the labels per second of an engine for scrypt cost n. After one label to warm
// up, it doubles their number until they take half of the duration.
func Speed(ctx context.Context, engine post.Engine, n uint64, duration time.Duration) (float64, error) {
	for count := 1; ; count *= 2 {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		began := time.Now()
		if _, err := engine.Labels(post.LabelJob{N: n}, make([]byte, count*post.LabelSize)); err != nil {
			return 0, fmt.Errorf("make labels: %w", err)
		}
		if took := time.Since(began); count > 1 && took >= duration/2 {
			return float64(count) / took.Seconds(), nil
		}
	}
}
