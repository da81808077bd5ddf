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
	loops = []Loop{Lockstep, Plain, Teams}
	gaps  = []uint64{1, 2, 3, 4, 5, 6, 8, 12, 16}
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
}

// untuned is the variant for labels that are too cheap to be worth a measurement.
var untuned = Variant{Gap: 1, Loop: Lockstep}

// String describes the variant, as in "gap 3, plain, grouped".
func (v Variant) String() string {
	text := fmt.Sprintf("gap %d, %s", v.Gap, v.Loop)
	if v.Grouped {
		text += ", grouped"
	}
	return text
}

// options returns the compiler's options.
func (v Variant) options() string {
	return fmt.Sprintf("-D GAP=%d -D %s", v.Gap, strings.ToUpper(string(v.Loop)))
}

// Variants returns all variants that differ on the device, in the order of their gaps.
func (d *Device) Variants() (all []Variant) {
	for _, gap := range gaps {
		all = append(all, d.variantsWithGap(gap)...)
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
