package opencl

import (
	"fmt"
	"strings"
)

// Loop is how the kernel reads the stored states of a label.
type Loop string

// The loops of the kernel.
const (
	// Lockstep mixes once in every pass, so that no work item waits while its neighbour computes a state again.
	// Instead, almost every pass waits for the memory of some work item.
	Lockstep Loop = "lockstep"
	// Plain waits for memory once in a step, and then for the work item that computes the most states again.
	Plain Loop = "plain"
	// Teams is like Plain, but eight neighbouring work items move each state together, through local memory.
	Teams Loop = "teams"
)

// The values of which variants are made.
var (
	loops      = []Loop{Lockstep, Plain, Teams}
	gaps       = []uint64{1, 2, 3, 4, 5, 6, 8, 12, 16}
	groupSizes = []uint64{0, 64, 128}
)

// Variant is a way to run the kernel. All variants compute the same labels.
type Variant struct {
	// Gap is the lookup gap: the device stores every Gap-th state of a label and computes the others again. A larger
	// gap needs less memory, so that more work items run at once, but more computation.
	Gap  uint64 `json:"gap"`
	Loop Loop   `json:"loop"`
	// Grouped gives each work group contiguous scratch memory, so that its random reads touch few pages. Otherwise the
	// states of all work items of a buffer are interleaved. It means nothing on a CPU.
	Grouped bool `json:"grouped"`
	// GroupSize is the work-group size; 0 is one warp. A compute unit runs a limited number of groups at once, so
	// groups of one warp can leave it partly idle.
	GroupSize uint64 `json:"group_size,omitempty"`
}

// untuned is the variant for labels that are too cheap to be worth a measurement.
var untuned = Variant{Gap: 1, Loop: Lockstep}

// String describes the variant, as in "gap 3, plain, grouped".
func (v Variant) String() string {
	text := fmt.Sprintf("gap %d, %s", v.Gap, v.Loop)
	if v.Grouped {
		text += ", grouped"
	}
	if v.GroupSize > 0 {
		text += fmt.Sprintf(", work-group size %d", v.GroupSize)
	}
	return text
}

// options returns the compiler's options.
func (v Variant) options() string {
	return fmt.Sprintf("-D GAP=%d -D %s", v.Gap, strings.ToUpper(string(v.Loop)))
}

// Variants returns the variants that differ on the device: each gap with groups of one warp, and one gap with the
// larger groups.
func (d *Device) Variants() (all []Variant) {
	for _, gap := range gaps {
		all = append(all, d.variantsWithGap(gap)...)
	}
	for _, v := range d.variantsWithGap(firstGap) {
		all = append(all, d.withEachGroupSize(v)[1:]...)
	}
	return all
}

// withEachGroupSize returns a variant with each work-group size, beginning with one warp.
func (d *Device) withEachGroupSize(v Variant) (all []Variant) {
	for _, size := range groupSizes {
		v.GroupSize = size
		if size == 0 || d.Kind != CPU {
			all = append(all, v)
		}
	}
	return all
}

func (d *Device) variantsWithGap(gap uint64) (all []Variant) {
	for _, loop := range loops {
		all = append(all, Variant{Gap: gap, Loop: loop})
		if d.Kind != CPU {
			all = append(all, Variant{Gap: gap, Loop: loop, Grouped: true})
		}
	}
	return all
}
