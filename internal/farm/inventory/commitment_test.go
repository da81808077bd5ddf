package inventory

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// imported returns an identity without a proof, whose small old attempt was found before its real data.
func imported(workerOfLarge string) (_ *Farm, _ *farm.Dataset, large *farm.Copy) {
	f, h := claimed()
	h.FullUnits = 0
	f.Disks[1].Place.Worker, f.Disks[1].Place.Disk = workerOfLarge, "b"
	large = &h.Copies[1]
	large.Location = f.Disks[1].Location()
	large.Commitment = wire.ATXID{3}
	large.Units, large.Bytes = 64, 64*f.Unit
	return f, h, large
}

func TestDecide_SmallerAttemptDoesNotFixTheCommitment(t *testing.T) {
	for state, change := range map[string]func(*Farm, *farm.Dataset){
		"at hand":         func(*Farm, *farm.Dataset) {},
		"unmounted":       func(f *Farm, _ *farm.Dataset) { f.Disks[1].Mounted = false },
		"away":            func(f *Farm, _ *farm.Dataset) { f.Disks[1].Seen = time.Time{} },
		"unfinished":      func(_ *Farm, h *farm.Dataset) { h.Copies[1].Complete = false },
		"unprovable":      func(_ *Farm, h *farm.Dataset) { h.Copies[1].Unprovable = true },
		"drained":         func(f *Farm, _ *farm.Dataset) { f.Disks[1].Draining = true },
		"small drained":   func(f *Farm, _ *farm.Dataset) { f.Disks[0].Draining = true },
		"small moved":     func(_ *Farm, h *farm.Dataset) { h.PlacedOn, h.FullUnits = "home", 1 },
		"small finished":  func(_ *Farm, h *farm.Dataset) { h.FullUnits = 1 },
		"away in a drain": func(f *Farm, _ *farm.Dataset) { f.Disks[1].Draining, f.Disks[1].Mounted = true, false },
	} {
		for _, worker := range []string{"home", "other"} {
			t.Run(state+" on "+worker, func(t *testing.T) {
				for first := range 2 {
					f, h, _ := imported(worker)
					change(f, h)
					h.Labels = h.Copies[first].Labels
					requireNoProofOfSmallCopy(t, f, h)
				}
			})
		}
	}
}

func requireNoProofOfSmallCopy(t *testing.T, f *Farm, h *farm.Dataset) {
	t.Helper()
	small := h.Copies[0]
	for range 3 {
		p := f.Decide(h)
		require.NotContains(t, p.Trials, small.Location)
		if p.Commitment == small.Commitment {
			require.False(t, p.Complete)
			require.Zero(t, p.Work)
			require.Contains(t, p.UnavailableReason, h.Copies[1].Place)
		}
		h.Choice = p.Choice
	}
}

func TestAttack_LargerClaimGetsOnlyATrial(t *testing.T) {
	f, h, large := imported("other")
	p := f.Decide(h)
	require.Equal(t, "home", p.Disk)
	require.Equal(t, []farm.Location{large.Location}, p.Trials)
	require.Equal(t, large.Bytes, p.RivalBytesOn(large.Disk))
	require.Zero(t, p.RivalBytesOn("home"))

	h.Choice = p.Choice
	large.Preferred, large.HasProved, h.FullUnits = true, true, large.Units
	require.Equal(t, large.Labels, f.Decide(h).Labels)
}

func TestAttack_LargerClaimDelaysOnlyTheFirstProofOfImportedData(t *testing.T) {
	for state, change := range map[string]func(*Farm, *farm.Dataset){
		"bound":    func(_ *Farm, h *farm.Dataset) { h.Bound = h.Commitment },
		"proved":   func(_ *Farm, h *farm.Dataset) { h.Copies[0].HasProved = true },
		"new":      func(_ *Farm, h *farm.Dataset) { h.BeganHere = true },
		"one unit": func(_ *Farm, h *farm.Dataset) { h.Copies[1].Units = 1 },
		"given up": func(_ *Farm, h *farm.Dataset) { h.Copies = h.Copies[:1] },
	} {
		f, h, _ := imported("other")
		h.Choice = f.Decide(h).Choice
		change(f, h)
		require.Equal(t, h.Copies[0].Labels, f.Decide(h).Labels, state)
	}
}

func TestDecide_AdviceFinishesTheLargerCopy(t *testing.T) {
	f, h, large := imported("other")
	large.Complete = false
	h.Choice = f.Decide(h).Choice
	require.Contains(t, h.UnavailableReason, "smeshery identity move")

	h.MoveTo = large.Place
	h.Choice = f.Decide(h).Choice
	require.Contains(t, h.UnavailableReason, "smeshery identity initialize")

	h.MoveTo, h.Reinitialize = "", true
	p := f.Decide(h)
	require.Equal(t, large.Location, p.Work.Target)
	require.Equal(t, large.Units, p.Work.Units)
}

func TestRivalBytesOn_CountsEveryRival(t *testing.T) {
	for _, commitment := range []wire.ATXID{{3}, {4}} {
		f, h, large := imported("other")
		disk := f.Disks[1]
		disk.Name, disk.Place.Worker = "third", "third"
		second := *large
		second.ID, second.Location, second.Commitment = 3, disk.Location(), commitment
		second.Bytes /= 2
		f.Disks = append(f.Disks, disk)
		h.Copies = append(h.Copies, second)
		require.Equal(t, second.Bytes, f.Decide(h).RivalBytesOn("third"))
	}
}

func TestAttack_AdviceOnEveryRivalNamesRevocation(t *testing.T) {
	for state, change := range map[string]func(*farm.Disk, *farm.Copy){
		"on trial":   func(*farm.Disk, *farm.Copy) {},
		"unmounted":  func(d *farm.Disk, _ *farm.Copy) { d.Mounted = false },
		"unfinished": func(_ *farm.Disk, c *farm.Copy) { c.Complete = false },
		"unreadable": func(_ *farm.Disk, c *farm.Copy) { c.Complete, c.Invalid = false, true },
	} {
		f, h, large := imported("other")
		change(&f.Disks[1], large)
		require.Contains(t, f.Decide(h).UnavailableReason, "revoke that worker", state)
	}
}
