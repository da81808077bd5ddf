package opencl

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"sync"

	"github.com/smeshery/smeshery/pkg/post"
)

// call is the state of one call of Labels. The goroutine of the device delivers labels to
// it, until it is abandoned.
type call struct {
	job       post.LabelJob
	total     uint64 // labels
	labeler   *post.Labeler
	abandoned chan struct{}

	mu        sync.Mutex
	out       []byte
	found     post.NonceSearch
	delivered int
	ended     bool
}

func newCall(job post.LabelJob, out []byte, labeler *post.Labeler) *call {
	c := &call{
		job: job, out: out, total: uint64(len(out)) / post.LabelSize, labeler: labeler, abandoned: make(chan struct{}),
	}
	if job.Difficulty != nil {
		c.found.Limit = *job.Difficulty
	}
	return c
}

func (c *call) progress() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.delivered
}

// reportAlive reports that the device works. It returns false if the call was abandoned.
func (c *call) reportAlive() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.delivered++
	return c.awaited()
}

// abandon returns the output to the caller: later deliveries fail. It returns false if the
// device has ended.
func (c *call) abandon() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return false
	}
	close(c.abandoned)
	c.out = nil
	return true
}

// end reports that the device has ended. It returns false if the call was abandoned.
func (c *call) end() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	return c.awaited()
}

func (c *call) awaited() bool {
	select {
	case <-c.abandoned:
		return false
	default:
		return true
	}
}

// deliver checks labels of the device, searches the nonce and copies them to the output.
func (c *call) deliver(from uint64, labels []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.awaited() {
		return ErrHung
	}
	if err := c.sample(from, labels); err != nil {
		return err
	}
	if err := c.search(from, labels); err != nil {
		return err
	}
	copy(c.out[from*post.LabelSize:], labels)
	c.delivered++
	return nil
}

// spotChecks is the number of labels of a launch that the CPU computes, too.
const spotChecks = 8

// sample recomputes some labels on the CPU, and compares them. They are spread at random over
// the launch.
func (c *call) sample(from uint64, labels []byte) error {
	count := uint64(len(labels)) / post.LabelSize
	samples := min(spotChecks, count)
	places := make([]post.Place, samples)
	for i := range places {
		low := count * uint64(i) / samples
		high := count * uint64(i+1) / samples
		places[i] = post.Place{Commitment: c.job.Commitment, Index: c.job.Start + from + low + rand.Uint64N(high-low)}
	}
	return recompute(c.labeler, places, labels, c.job.Start+from)
}

// recompute compares some labels with those of the CPU. first is the index at which labels begins.
func recompute(labeler *post.Labeler, places []post.Place, labels []byte, first uint64) error {
	expected := make([]post.FullLabel, len(places))
	labeler.Fill(places, expected)
	for i, at := range places {
		if err := compare(&at, labels[(at.Index-first)*post.LabelSize:], &expected[i]); err != nil {
			return err
		}
	}
	return nil
}

func compare(at *post.Place, got []byte, expected *post.FullLabel) error {
	if short := expected.Short(); !bytes.Equal(got[:post.LabelSize], short[:]) {
		return fmt.Errorf("%w: label %d of commitment %x is %x, but the device returned %x",
			ErrWrongLabel, at.Index, at.Commitment, short, got[:post.LabelSize])
	}
	return nil
}

// search finds the smallest label. The device returns only the half that is stored, so the
// few candidates are computed again.
func (c *call) search(from uint64, labels []byte) error {
	if c.job.Difficulty == nil {
		return nil
	}
	for i := uint64(0); i < uint64(len(labels)); i += post.LabelSize {
		if bytes.Compare(labels[i:i+post.LabelSize], c.found.Limit[:post.LabelSize]) > 0 {
			continue
		}
		at := post.Place{Commitment: c.job.Commitment, Index: c.job.Start + from + i/post.LabelSize}
		label := c.labeler.Label(at)
		if err := compare(&at, labels[i:], &label); err != nil {
			return err
		}
		c.found.Offer(at.Index, &label)
	}
	return nil
}
