package opencl

import (
	"errors"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// exactLabels is the number of labels in each range that Examine compares in full. They fill several work groups.
	exactLabels = 256
	// timedLaunches is the number of launches whose time Examine takes.
	timedLaunches = 2
)

// Findings are what Examine has learned about a variant.
type Findings struct {
	// Speed is in labels per second.
	Speed float64
	// Exact is set if all compared labels below the index 2^32 were right, and ExactAbove32Bits if those from there on
	// were. An identity has such labels as soon as it has more than 64 GiB.
	Exact, ExactAbove32Bits bool
}

// Examine measures a variant with labels of the scrypt cost n, and compares its labels with those of the CPU. With an
// error it returns what it has found until then. A wrong label gives ErrWrongLabel.
func Examine(device Device, v Variant, n uint64) (Findings, error) {
	e, err := New(device, Options{Variant: v})
	if err != nil {
		return Findings{}, err
	}
	defer e.Close()
	return e.examine(n)
}

func (e *Engine) examine(n uint64) (f Findings, _ error) {
	if err := e.compareRange(n, 0); err != nil {
		return f, err
	}
	f.Exact = true
	for _, start := range []uint64{1<<32 - exactLabels/2, 1 << 40} {
		if err := e.compareRange(n, start); err != nil {
			return f, err
		}
	}
	f.ExactAbove32Bits = true
	count := timedLaunches * e.Launch()
	began := time.Now()
	if _, err := e.Labels(post.LabelJob{N: n}, make([]byte, count*post.LabelSize)); err != nil {
		f.Exact = !errors.Is(err, ErrWrongLabel) // only full launches use all the memory
		return f, err
	}
	f.Speed = float64(count) / time.Since(began).Seconds()
	return f, nil
}

// compareRange compares all labels of a range, where Labels compares a sample.
func (e *Engine) compareRange(n, start uint64) error {
	job := post.LabelJob{Commitment: [32]byte{0: 1, 31: 2}, N: n, Start: start}
	got := make([]byte, exactLabels*post.LabelSize)
	if _, err := e.Labels(job, got); err != nil {
		return err
	}
	places := make([]post.Place, exactLabels)
	for i := range places {
		places[i] = post.Place{Commitment: job.Commitment, Index: start + uint64(i)}
	}
	return recompute(e.labeler, places, got, start)
}
