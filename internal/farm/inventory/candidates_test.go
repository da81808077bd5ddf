package inventory

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// claimed returns an identity that uses an untested copy on the worker "home". The worker "other" reports a sample.
func claimed() (*Farm, *farm.Dataset) {
	f := &Farm{Now: time.Unix(1e9, 0), Unit: 16}
	h := &farm.Dataset{Node: wire.NodeID{1}, HasWorked: true}
	for i, name := range []string{"home", "other"} {
		disk := farm.Disk{
			Name: name, Place: contract.Place{Worker: name, Disk: "a"}, Mounted: true, Listed: true, Seen: f.Now,
		}
		labels := farm.Labels{Location: disk.Location(), Complete: true, Commitment: wire.ATXID{2}, Units: 1}
		f.Disks = append(f.Disks, disk)
		h.Copies = append(h.Copies, farm.Copy{ID: int64(i + 1), Labels: labels, Bytes: f.Unit})
	}
	h.Choice = farm.Choice{Labels: h.Copies[0].Labels, Finished: true, FullUnits: 1}
	h.Copies[1].Verified = &f.Now
	return f, h
}

func TestAttack_OnlyAProofTakesAnIdentityFromItsWorker(t *testing.T) {
	for state, change := range map[string]func(*Farm, *farm.Dataset){
		"unmounted":  func(f *Farm, _ *farm.Dataset) { f.Disks[0].Mounted = false },
		"away":       func(f *Farm, _ *farm.Dataset) { f.Disks[0].Seen = time.Time{} },
		"drained":    func(f *Farm, _ *farm.Dataset) { f.Disks[0].Draining = true },
		"damaged":    func(_ *Farm, h *farm.Dataset) { h.Copies[0].Failure = "wrong" },
		"unproved":   func(_ *Farm, h *farm.Dataset) { h.Copies[0].HasProved = false },
		"unfinished": func(_ *Farm, h *farm.Dataset) { h.Copies[0].Complete, h.Finished = false, false },
		"smaller":    func(_ *Farm, h *farm.Dataset) { h.Copies[1].Units, h.FullUnits = 2, 2 },
		"imported":   func(_ *Farm, h *farm.Dataset) { h.Copies[1].Units, h.FullUnits = 2, 0 },
	} {
		f, h := claimed()
		h.Copies[0].HasProved = true
		require.Empty(t, f.Decide(h).Trials)
		change(f, h)
		require.Equal(t, "home", f.Decide(h).Disk, state)
		require.Equal(t, []farm.Location{h.Copies[1].Location}, f.Decide(h).Trials, state)
		h.Copies[1].Preferred = true
		require.Equal(t, "other", f.Decide(h).Disk, state)
	}
}

func TestDecide_CarriedDiskNeedsNoTrial(t *testing.T) {
	f, h := claimed()
	f.Disks[0].Mounted = false
	f.Disks[1].Name = "home"
	h.Copies[1].Disk = "home"
	require.Equal(t, "other:a", f.Decide(h).Place)
	require.Empty(t, f.Decide(h).Trials)
}

// The request to initialize again has released the lost disk, so the farm lists only its clone.
func TestDecide_CloneDoesNotReviveTheCopyOfALostDisk(t *testing.T) {
	f, h := claimed()
	f.Disks = f.Disks[1:]
	f.Disks[0].Name = "home"
	h.Copies = h.Copies[:1]
	h.Disk = ""
	h.Complete = false
	h.Reinitialize = true
	p := f.Decide(h)
	require.False(t, p.Complete)
	require.True(t, p.Reinitialize)
}

// This is the advice of the problem DiskUnavailable.
func TestDecide_DrainFreesTheInitializationOfARevokedWorker(t *testing.T) {
	f, h := claimed()
	h.Copies = h.Copies[:1]
	h.Copies[0].Complete = false
	h.Choice = farm.Choice{Labels: h.Copies[0].Labels}
	h.Tasks = []farm.CopyTask{{ID: 1, Work: farm.Work{Kind: contract.PostInit, Units: 1, Target: h.Location}}}
	f.Disks[0].Seen = time.Time{}
	require.Equal(t, "home", f.Decide(h).Work.Target.Disk)

	f.Disks[0].Draining = true
	p := f.Decide(h)
	require.Equal(t, Tasks{Update: 1, Restart: true}, p.Tasks(0))
	require.Empty(t, p.Work.Target, "any disk may take it")
}

func TestDecide_LeftoverDoesNotBlockTheRegistration(t *testing.T) {
	f, h := claimed()
	h.Copies[0].Complete = false
	h.Choice = farm.Choice{Labels: h.Copies[0].Labels}
	require.Empty(t, f.Decide(h).UnavailableReason, "a claim stops no first initialization")
	h.Bound = h.Commitment
	require.Equal(t, "its copy on other:a will be used after a trial proof", f.Decide(h).UnavailableReason)
}

func TestDecide_LastCopyIsTriedAgain(t *testing.T) {
	f, h := claimed()
	h.Copies[1].Unprovable = true
	require.Empty(t, f.Decide(h).Trials)
	f.Disks[0].Mounted = false
	trial := farm.Work{Kind: contract.PostProve, Target: h.Copies[1].Location}
	h.Tasks = []farm.CopyTask{{Work: trial, Failed: true, Ended: &f.Now}}
	require.Empty(t, f.Decide(h).Tasks(0).Trials)
	h.Tasks[0].Ended = new(f.Now.Add(-failureBackoff))
	require.Equal(t, []farm.Work{trial}, f.Decide(h).Tasks(0).Trials)
}

// After the loss of the database, the copy in a recycle bin is found first, because its name sorts first.
func TestDecide_FirstChoiceIsWhereTheNodeWrites(t *testing.T) {
	f, h := claimed()
	f.Disks[0].Status.Path = "/d1"
	h.Choice = farm.Choice{}
	h.Copies[1] = h.Copies[0]
	h.Copies[0].Dir = "/d1/#recycle/" + h.Node.String()
	h.Copies[1].ID, h.Copies[1].Dir = 2, "/d1/"+h.Node.String()
	require.Equal(t, h.Copies[1].Dir, f.Decide(h).Dir)
}
