package forecast

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const hour = time.Hour

var early, middle, late = Schedule{192 * hour, 12 * hour}, Schedule{240 * hour, 12 * hour},
	Schedule{288 * hour, 12 * hour}

// disk has identities of 1 TiB: counts[0] without a schedule, counts[1] in the first one, and so on.
func disk(schedules []Schedule, counts ...int) Division {
	d := Division{Epoch: 336 * hour, Schedules: schedules}
	for s, count := range counts {
		d.Identities = append(d.Identities, slices.Repeat([]Identity{{Units: 16, Schedule: s - 1}}, count)...)
	}
	return d
}

func moves(d Division, out Assignment) (moved int) {
	for i, id := range d.Identities {
		if id.Schedule != Unassigned && id.Schedule != out.Schedules[i] {
			moved++
		}
	}
	return moved
}

func TestDivide(t *testing.T) {
	two, three := []Schedule{middle, late}, []Schedule{early, middle, late}
	for name, c := range map[string]struct {
		disk   Division
		counts []int
		moved  int
		fits   bool
	}{
		"new identities":           {disk(two, 16), []int{8, 8}, 0, true},
		"what fits stays":          {disk(two, 0, 8, 1), []int{8, 1}, 0, true},
		"as few as possible":       {disk(two, 0, 10), []int{8, 2}, 2, true},
		"a later phase first":      {disk(three, 0, 0, 12, 4), []int{0, 8, 8}, 4, true},
		"an earlier one if needed": {disk(three, 0, 0, 12, 7), []int{3, 8, 8}, 4, true},
		"only to gaps with room":   {disk(two, 0, 20), []int{12, 8}, 8, false},
		"a long gap":               {disk([]Schedule{middle, {288 * hour, 24 * hour}}, 24), []int{8, 16}, 0, true},
		"equal gaps add no time":   {disk([]Schedule{middle, middle}, 0, 16), []int{16, 0}, 0, false},
		"overlapping gaps": {
			disk([]Schedule{middle, {246 * hour, 12 * hour}}, 0, 12), []int{8, 4}, 4, true,
		},
		"overlap across epochs": {
			disk([]Schedule{{2 * hour, 12 * hour}, {335 * hour, 12 * hour}}, 0, 10), []int{8, 2}, 2, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			out, counts := mainnet.Divide(c.disk), make([]int, len(c.disk.Schedules))
			for _, s := range out.Schedules {
				counts[s]++
			}
			require.Equal(t, c.counts, counts)
			require.Equal(t, c.moved, moves(c.disk, out))
			require.Equal(t, c.fits, slices.Min(out.Margins) >= 0, out.Margins)
		})
	}
	require.Equal(t, []int{Unassigned}, mainnet.Divide(disk(nil, 0, 1)).Schedules)
}

func TestDivide_MovesTheSmallestThatIsEnough(t *testing.T) {
	d := disk([]Schedule{middle, late})
	d.Identities = []Identity{{Units: 4}, {Units: 64}, {Units: 32}, {Units: 24, Fixed: true}, {Units: 20, Fixed: true}}
	require.Equal(t, []int{0, 0, 1, 0, 0}, mainnet.Divide(d).Schedules)
}

func TestDivide_SpendsNoEpochOnASmallRisk(t *testing.T) {
	d := disk([]Schedule{middle, late}, 0, 0, 8)
	d.Rate = 187e6
	out := mainnet.Divide(d)
	require.Negative(t, out.Margins[1])
	require.Zero(t, moves(d, out))
}

func TestDivide_IsStable(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 500 {
		d := Division{Epoch: 336 * hour, Rate: 50e6 + 300e6*random.Float64()}
		for range 1 + random.IntN(4) {
			phase, gap := time.Duration(220+random.IntN(80)), time.Duration(6+random.IntN(19))
			d.Schedules = append(d.Schedules, Schedule{phase * hour, gap * hour})
		}
		for range random.IntN(30) {
			s := random.IntN(len(d.Schedules)+1) - 1
			d.Identities = append(d.Identities, Identity{
				4 + random.Uint32N(30), s, s >= 0 && random.IntN(5) == 0, 0.7 * (1 + random.Float64()),
			})
		}
		out := mainnet.Divide(d)
		for i, id := range d.Identities {
			require.True(t, !id.Fixed || id.Schedule == out.Schedules[i])
			d.Identities[i].Schedule = out.Schedules[i]
		}
		require.Equal(t, out.Schedules, mainnet.Divide(d).Schedules)
	}
}
