package inventory_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	it "github.com/smeshery/smeshery/internal/farm/inventory/inventorytest"
)

const liarsDisk = "invented"

var liarsPlace = contract.Place{Worker: "liar", Disk: "9"}

// liar is a worker in every second sequence. It announces random copies, passes their samples, and finishes no task.
type liar struct {
	*rand.Rand
	t      *testing.T
	seed   uint64
	events it.Events
}

func newLiar(t *testing.T, seed uint64, events it.Events) *liar {
	return &liar{Rand: rand.New(rand.NewPCG(seed, 1)), t: t, seed: seed, events: events}
}

func (l *liar) isAbsent() bool { return l.seed%2 == 0 }

// announce replaces its claim. TestAttack_FirstClaimLosesToAProof covers data that has never had a worker.
func (l *liar) announce(m *model, h *farm.Dataset) {
	if l.isAbsent() {
		return
	}
	disk := farm.Disk{Name: liarsDisk, Place: liarsPlace, Mounted: true, Listed: true, Seen: m.farm.Now}
	disk.Capacity, disk.Status.Free = 1<<30, 1<<30
	m.farm.Disks = slices.DeleteFunc(m.farm.Disks, func(d farm.Disk) bool { return d.Name == liarsDisk })
	m.farm.Disks = append(m.farm.Disks, disk)
	h.Copies = slices.DeleteFunc(h.Copies, func(c farm.Copy) bool { return c.Disk == liarsDisk })
	if h.Disk == "" && !h.Finished {
		return
	}
	claim := farm.Copy{ID: -1, Verified: new(m.farm.Now), Labels: farm.Labels{
		Location: disk.Location(), Commitment: commitment, Units: 1 + l.Uint32N(it.MaxUnits), Complete: l.IntN(4) > 0,
	}}
	claim.Dir = "9/claim"
	claim.Bytes = uint64(claim.Units) * it.Unit
	claim.Extent = claim.Bytes
	h.Copies = slices.Insert(h.Copies, 0, claim)
}

// check requires that the plan is the same as without the liar's claim.
func (l *liar) check(planner *inventory.Farm, p *inventory.Plan) {
	if l.isAbsent() {
		return
	}
	truth := *p.Observed
	truth.Copies = slices.DeleteFunc(slices.Clone(truth.Copies), func(c farm.Copy) bool { return c.Disk == liarsDisk })
	expected := planner.Decide(&truth)
	if expected.UnavailableReason != "" || !expected.Complete && expected.Work.Units == 0 {
		// The reason may name the claim, where that stops no proof and no initialization.
		require.False(l.t, expected.UnavailableReason != "" && p.UnavailableReason == "", "hidden loss: %d", l.seed)
		expected.UnavailableReason = p.UnavailableReason
	}
	require.Equal(l.t, expected.Choice, p.Choice, l.seed)
	require.Equal(l.t, expected.Work, p.Work, l.seed)
	for _, trial := range expected.Trials {
		require.Contains(l.t, p.Trials, trial, l.seed)
	}
	l.events["withheld trial"] += len(p.Trials) - len(expected.Trials)
}
