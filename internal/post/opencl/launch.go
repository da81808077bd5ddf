package opencl

import (
	"encoding/binary"
	"fmt"
	"time"
	"unsafe"

	"github.com/smeshery/smeshery/pkg/post"
)

// launch is a part of a job on the device: the labels [from, from+count) of the call.
type launch struct {
	from, count uint64
	result      handle
	event       handle
}

// compute computes all labels of a call.
func (d *driver) compute(c *call) error {
	if err := d.choose(c); err != nil {
		return err
	}
	if err := d.prepare(c); err != nil {
		return err
	}
	return d.launchAll(c)
}

// launchAll divides a call into launches, and delivers their labels in order. Two launches are in the queue, so that
// the device is busy while results are read and checked.
func (d *driver) launchAll(c *call) error {
	step := d.step(c.total)
	var queue []launch
	defer func() {
		for _, l := range queue {
			d.lib.releaseEvent(l.event)
		}
	}()
	labels := make([]byte, step*post.LabelSize)
	for from, turn := uint64(0), 0; from < c.total || len(queue) > 0; {
		if from < c.total && len(queue) < len(d.results) {
			next := launch{from: from, count: min(step, c.total-from), result: d.results[turn%len(d.results)]}
			if err := d.start(&next, c.job.Start); err != nil {
				return err
			}
			queue = append(queue, next)
			from += next.count
			turn++
			continue
		}
		first := queue[0]
		out := labels[:first.count*post.LabelSize]
		if err := d.collect(first, out, c); err != nil {
			return err
		}
		d.lib.releaseEvent(first.event)
		queue = queue[1:]
		if err := c.deliver(first.from, out); err != nil {
			return err
		}
	}
	return nil
}

// step divides the labels of a call into launches of about the same size, which give each compute unit the
// same number of work groups.
func (d *driver) step(total uint64) uint64 {
	launches := max((total+d.size.width-1)/d.size.width, 1)
	return roundUp((total+launches-1)/launches, d.device.wave(d.size.width, d.local))
}

func roundDown(n, multiple uint64) uint64 { return n / multiple * multiple }

func roundUp(n, multiple uint64) uint64 { return (n + multiple - 1) / multiple * multiple }

// The positions of the kernel's arguments.
const (
	argCost = iota
	argFirstLabel
	argCommitment
	argShare
	argSpan
	argResult
	argFirstStates
	argFirstLocalMemory = argFirstStates + maxBuffers
)

// setJobArguments sets the arguments that all launches of a call have in common.
func (d *driver) setJobArguments(job *post.LabelJob) error {
	var commitment [4]uint64
	for i := range commitment {
		commitment[i] = binary.LittleEndian.Uint64(job.Commitment[8*i:])
	}
	if err := argument(d, argCost, uint32(job.N)); err != nil {
		return err
	}
	if err := argument(d, argCommitment, commitment); err != nil {
		return err
	}
	if err := argument(d, argShare, uint32(d.size.share)); err != nil {
		return err
	}
	return argument(d, argSpan, uint32(d.span()))
}

// span returns the number of work items whose states lie side by side, so that a GPU writes them at once.
func (d *driver) span() uint64 {
	switch {
	case d.device.Kind == CPU:
		return 1 // a core computes one label after another
	case d.variant.Grouped:
		return d.local
	default:
		return d.size.share
	}
}

// start enqueues a launch, and returns at once. first is the index of the first label of its call.
func (d *driver) start(l *launch, first uint64) error {
	if err := argument(d, argFirstLabel, first+l.from); err != nil {
		return err
	}
	if err := argument(d, argResult, l.result); err != nil {
		return err
	}
	global := uintptr(roundUp(l.count, d.local))
	local := uintptr(d.local)
	if err := status("clEnqueueNDRangeKernel",
		d.lib.launch(d.launches, d.kernel, 1, nil, &global, &local, 0, nil, &l.event)); err != nil {
		return err
	}
	return status("clFlush", d.lib.flush(d.launches))
}

// complete runs one launch from the first label of a call on, and reads as many labels as out has room for.
func (d *driver) complete(l launch, out []byte, c *call) error {
	if err := d.start(&l, c.job.Start); err != nil {
		return err
	}
	defer d.lib.releaseEvent(l.event)
	return d.collect(l, out, c)
}

// time returns how long a launch for some labels takes. Of two the faster counts: drivers do some work in the first.
func (d *driver) time(c *call, out []byte) (time.Duration, error) {
	var took [2]time.Duration
	for i := range took {
		began := time.Now()
		count := uint64(len(out)) / post.LabelSize
		if err := d.complete(launch{count: count, result: d.results[0]}, out, c); err != nil {
			return 0, err
		}
		took[i] = time.Since(began)
		c.reportAlive()
	}
	return min(took[0], took[1]), nil
}

// limitLaunchTime reduces a launch to what the device computes in launchTime.
func (d *driver) limitLaunchTime(c *call) (err error) {
	if err := d.setJobArguments(&c.job); err != nil || c.job.N < minCost {
		return err
	}
	wave := d.device.wave(d.size.width, d.local)
	d.size.width, err = timely(wave, d.size.width, func(width uint64) (time.Duration, error) {
		return d.time(c, make([]byte, width*post.LabelSize))
	})
	return err
}

// poll is the interval between checks of a launch. Drivers may use a whole core to wait.
const poll = time.Millisecond

// executionStatus is CL_EVENT_COMMAND_EXECUTION_STATUS. Its value is 0 for a complete launch, or a negative error.
const executionStatus = 0x11D3

// collect waits for a launch and reads its labels. It fails with ErrHung if the caller no
// longer waits.
func (d *driver) collect(l launch, out []byte, c *call) error {
	ticker := time.NewTicker(poll)
	defer ticker.Stop()
	for {
		var state int32
		code := d.lib.eventInfo(l.event, executionStatus, 4, unsafe.Pointer(&state), nil)
		if err := status("clGetEventInfo", code); err != nil {
			return err
		}
		if state < 0 {
			return fmt.Errorf("kernel: %w", status("labels", state))
		}
		if state == 0 { // CL_COMPLETE
			return status("clEnqueueReadBuffer",
				d.lib.read(d.reads, l.result, 1, 0, uintptr(len(out)), unsafe.Pointer(&out[0]), 0, nil, nil))
		}
		select {
		case <-ticker.C:
		case <-c.abandoned:
			return ErrHung
		}
	}
}
