package inventory

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// claimed returns an identity that uses an untested copy on the worker "home". The worker "other" reports a sample.
func claimed() (*Farm, *read.Dataset) {
	f := &Farm{Now: time.Unix(1e9, 0), Unit: 16}
	h := &read.Dataset{Node: wire.NodeID{1}}
	for i, name := range []string{"home", "other"} {
		disk := read.Disk{
			Name: name, Place: contract.Place{Worker: name, Disk: "a"}, Mounted: true, Listed: true, Seen: f.Now,
		}
		labels := read.Labels{Location: disk.Location(), Complete: true, Commitment: wire.ATXID{2}, Units: 1}
		f.Disks = append(f.Disks, disk)
		h.Copies = append(h.Copies, read.Copy{ID: int64(i + 1), Labels: labels, Bytes: f.Unit})
	}
	h.Choice = read.Choice{Labels: h.Copies[0].Labels, Finished: true, FullUnits: 1}
	h.Copies[1].Verified = &f.Now
	return f, h
}

func TestAttack_SampleTakesNoIdentityFromAnotherWorker(t *testing.T) {
	f, h := claimed()
	require.Equal(t, "home", f.Decide(h).Disk)

	h.Labels = h.Copies[1].Labels
	h.Copies[0].Verified = &f.Now
	require.Equal(t, "home", f.Decide(h).Disk, "a worker that was away gets the identity back")
}

func TestDecide_LeavesAWorkerForAReason(t *testing.T) {
	for reason, change := range map[string]func(*Farm, *read.Dataset){
		"unmounted": func(f *Farm, _ *read.Dataset) { f.Disks[0].Mounted = false },
		"away":      func(f *Farm, _ *read.Dataset) { f.Disks[0].Seen = time.Time{} },
		"damaged":   func(_ *Farm, h *read.Dataset) { h.Copies[0].Failure = "wrong" },
		"proof":     func(_ *Farm, h *read.Dataset) { h.Copies[1].Preferred = true },
	} {
		f, h := claimed()
		change(f, h)
		require.Equal(t, "other", f.Decide(h).Disk, reason)
	}
}

// This is the advice of the problem DiskUnavailable.
func TestDecide_DrainFreesTheInitializationOfARevokedWorker(t *testing.T) {
	f, h := claimed()
	h.Copies = h.Copies[:1]
	h.Copies[0].Complete = false
	h.Choice = read.Choice{Labels: h.Copies[0].Labels}
	h.Step = read.StepWaitPoet
	h.Tasks = []read.CopyTask{{ID: 1, Work: read.Work{Kind: contract.PostInit, Units: 1, Target: h.Location}}}
	f.Disks[0].Seen = time.Time{}
	require.Equal(t, "home", f.Decide(h).Work.Target.Disk)

	f.Disks[0].Draining = true
	p := f.Decide(h)
	require.Equal(t, Tasks{Update: 1, Restart: true}, p.Tasks(0))
	require.Empty(t, p.Work.Target, "any disk may take it")
}
