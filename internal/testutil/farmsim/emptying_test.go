package farmsim

import (
	"flag"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var seed = flag.Uint64("seed", 0, "decides the luck of the proofs in a drain")

// rsync returns the time of one rsync for each disk, if nothing else uses the disks or the link.
func (d *drain) rsync() time.Duration {
	perDisk := d.sources[0].server.model.Bytes(unitsPerDisk)
	return seconds(max(perDisk/hardDisk, perDisk*float64(len(d.sources))/linkPayload))
}

// dryRun returns the time that the node announces for some passes.
func (d *drain) dryRun(passes forecast.Move) time.Duration {
	from := &forecast.Machine{CPU: cores32, Link: forecast.AssumedLinkRate}
	to := new(*from)
	var moves []forecast.Move
	passes.Units = d.units
	for _, old := range d.sources {
		passes.From = &forecast.Device{Machine: from, Rate: hardDisk}
		passes.To = &forecast.Device{Machine: to, Rate: hardDisk}
		for range old.identities {
			moves = append(moves, passes)
		}
	}
	return d.sources[0].server.model.MoveTime(moves, 0)
}

func TestDrain_EmptiesAServer(t *testing.T) {
	const afterADay, inTwoWeeks = 24 * time.Hour, 300 * time.Hour
	for _, c := range []struct {
		disks, perDisk int
		firstGap       time.Duration
		timesRsync     float64
	}{
		{12, 16, afterADay, 2},
		{12, 16, inTwoWeeks, 2},
		{12, 4, inTwoWeeks, 2},
		{60, 16, afterADay, 2},
		{60, 1, inTwoWeeks, 2},
		// With few identities the passes hardly overlap, so these exceed twice the time of rsync.
		{12, 1, inTwoWeeks, 2.1},
		{12, 4, afterADay, 2.2},
		{12, 1, afterADay, 2.5},
	} {
		t.Run(fmt.Sprintf("%d disks with %d, gap in %v", c.disks, c.perDisk, c.firstGap), func(t *testing.T) {
			if c.disks > 12 {
				needs.Time(t)
			}
			simulate(t, c.disks, c.perDisk, *seed, func(t *testing.T, d *drain) {
				took := d.run(t.Context(), c.firstGap).Hours()
				announced := d.dryRun(forecast.Move{Copies: true, Proves: true, Compares: true}).Hours()
				rsync := d.rsync().Hours()
				t.Logf("%.0f h, dry run %.0f h, rsync %.0f h, %d proofs with a margin of at least %v",
					took, announced, rsync, d.proofs.Load(), d.leastMargin)
				assert.LessOrEqual(t, took, c.timesRsync*rsync)
				assert.InEpsilon(t, took, announced, 0.25)
				assert.Positive(t, d.leastMargin, "a proof has missed its gap")
				assert.Equal(t, took > c.firstGap.Hours(), d.proofs.Load() > 0)
			})
		})
	}
}

func TestDrain_IsRepeatable(t *testing.T) {
	outcome := func(seed uint64) (times [2]time.Duration) {
		simulate(t, 12, 4, seed, func(t *testing.T, d *drain) {
			times[0] = d.run(t.Context(), 24*time.Hour)
			times[1] = d.leastMargin
		})
		return times
	}
	first := outcome(1)
	assert.Equal(t, first, outcome(1))
	assert.NotEqual(t, first, outcome(2))
}

func TestPrune_TakesOnePassOfADisk(t *testing.T) {
	simulate(t, 12, 16, *seed, func(t *testing.T, d *drain) {
		began := time.Now()
		var comparisons sync.WaitGroup
		for i, from := range d.sources {
			for _, id := range from.identities {
				id.nextGap.Store(new(began.Add(epoch)))
				comparisons.Go(func() { assert.True(t, d.compare(t.Context(), id, from, d.targets[i])) })
			}
		}
		comparisons.Wait()
		assert.InEpsilon(t, 27.5, time.Since(began).Hours(), 0.02)
		assert.InEpsilon(t, 27.5, d.dryRun(forecast.Move{Compares: true}).Hours(), 0.02)
	})
}
