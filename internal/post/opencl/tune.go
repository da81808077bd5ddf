package opencl

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// minCost is the least scrypt cost for which measuring is worth the time.
	minCost = 1024
	// tuningTime is the time after which no further trial begins.
	tuningTime = 3 * time.Minute
)

// choose sets the variant for a scrypt cost: the stored one, or the fastest.
func (d *driver) choose(c *call) error {
	if d.fixed || d.chosen == c.job.N {
		return nil
	}
	v, err := d.bestVariant(c)
	if err != nil {
		return err
	}
	if v != d.variant {
		d.close()
		d.variant = v
	}
	d.chosen = c.job.N
	return nil
}

// bestVariant returns the stored variant for the cost of a call, or measures and stores it.
func (d *driver) bestVariant(c *call) (Variant, error) {
	if c.job.N < minCost {
		return untuned, nil
	}
	d.release() // its own buffers must count as free
	key := d.variantKey(c.job.N)
	if stored, ok := d.variants.get(key); ok {
		return stored, nil
	}
	fastest, final, err := d.measure(c)
	if err != nil {
		return Variant{}, fmt.Errorf("measure kernel variants: %w", err)
	}
	if final && key == d.variantKey(c.job.N) {
		_ = d.variants.put(key, fastest) // without the file, the next process measures again
	}
	return fastest, nil
}

// measure returns the fastest variant that works. The result is not final if a trial failed at run time, or
// another program had most of the memory.
func (d *driver) measure(c *call) (best Variant, final bool, failure error) {
	d.close() // the trials need its memory
	d.wasCramped = false
	final = true
	abandoned := false
	began := time.Now()
	best, found := searchVariants(d.device, func(v Variant) (speed float64, isLast bool) {
		speed, err := d.try(c, v)
		final = final && isConclusive(speed, err)
		failure = cmp.Or(failure, err)
		abandoned = !c.reportAlive()
		return speed, abandoned || time.Since(began) > tuningTime
	})
	if abandoned {
		return best, false, ErrHung
	}
	d.speeds.Clear()
	if !found {
		return best, false, cmp.Or(failure, ErrHung)
	}
	return best, final && !d.wasCramped, nil
}

// isConclusive reports whether a trial would have the same result another time.
func isConclusive(speed float64, err error) bool {
	return speed > 0 || errors.Is(err, errCompile) || errors.Is(err, errGroupSize)
}

// try returns the speed of a variant; 0 if it fails, or has hung in an earlier call.
func (d *driver) try(c *call, v Variant) (float64, error) {
	key := fmt.Sprint(v, c.job.N)
	if speed, tried := d.speeds.LoadOrStore(key, 0.0); tried {
		return speed.(float64), nil
	}
	trial := &driver{lib: d.lib, device: d.device, variant: v}
	defer trial.close()
	speed, err := trial.speed(c)
	d.wasCramped = d.wasCramped || trial.wasCramped
	if err != nil {
		return 0, err
	}
	d.speeds.Store(key, speed)
	return speed, nil
}

// speed returns the labels per second of a full launch, or an error if its labels are wrong.
func (d *driver) speed(c *call) (float64, error) {
	if err := d.prepare(c); err != nil {
		return 0, err
	}
	out := make([]byte, d.size.width*post.LabelSize)
	took, err := d.time(c, out)
	if err != nil {
		return 0, err
	}
	return float64(d.size.width) / max(took.Seconds(), 1e-9), c.sample(0, out)
}
