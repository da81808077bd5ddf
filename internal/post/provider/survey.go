package provider

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/post/opencl"
)

// Trial is the result of one variant of the OpenCL kernel on a device.
type Trial struct {
	Variant opencl.Variant `json:"variant"`
	Speed   float64        `json:"labels_per_second"`
	// Exact and ExactAbove32Bits are as in opencl.Findings.
	Exact            bool `json:"exact"`
	ExactAbove32Bits bool `json:"exact_above_32_bits"`
	// Wrong is set if the variant has computed a wrong label, and Hung if the device has not responded. Error also has
	// the other failures.
	Wrong bool   `json:"wrong_label,omitempty"`
	Hung  bool   `json:"hung,omitempty"`
	Error string `json:"error,omitempty"`
}

// ShowsFault reports whether the device or its driver is faulty. A variant that does not fit or compile shows no fault.
func (t Trial) ShowsFault() bool { return t.Wrong || t.Hung }

// Variant returns the variant of the kernel that has computed the last labels, and nil for the cores.
func (d Device) Variant() *opencl.Variant {
	if e, isOpenCL := d.Engine.(*opencl.Engine); isOpenCL {
		return new(e.Variant())
	}
	return nil
}

// Survey tries every variant of the kernel with labels of scrypt cost n, and calls begin before each. The cores have no
// variants. It ends early if the device hangs, since each further trial would wait for minutes. It fails only with the
// context's error.
func (p Provider) Survey(ctx context.Context, n uint64, begin func(done, total int)) (trials []Trial, _ error) {
	if p.device == nil {
		return nil, nil
	}
	variants := p.device.Variants()
	for i, v := range variants {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		begin(i, len(variants))
		found, err := opencl.Examine(*p.device, v, n)
		trial := Trial{Variant: v, Speed: found.Speed, Exact: found.Exact, ExactAbove32Bits: found.ExactAbove32Bits}
		if err != nil {
			trial.Error = err.Error()
			trial.Wrong = errors.Is(err, opencl.ErrWrongLabel)
			trial.Hung = errors.Is(err, opencl.ErrHung)
		}
		trials = append(trials, trial)
		if trial.Hung {
			break
		}
	}
	return trials, nil
}
