package inventory

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Workers may lie, so any rows may occur.
func TestDecide_AnyRows(t *testing.T) {
	for seed := range uint64(100_000) {
		f, h := anyRows(rand.New(rand.NewPCG(seed, 0)))
		p := f.Decide(h)
		p.Tasks(0)
		p.Resizing(1)
		f.Removal(&f.Disks[0], []*Plan{p})
		require.True(t, p.Work.Deletable == 0 || h.Options.Shrink, seed)
		for _, c := range p.Copies {
			if c.Need == Spare && c.Bytes > 0 {
				require.True(t, c != p.Used && p.Used.Complete && p.Used.Verified != nil && !p.Home.Draining, seed)
				require.Equal(t, p.Used.ID, c.SpareFor, "only a verification makes a copy spare: %d", seed)
			}
		}
		if p.Verifying != nil {
			require.NotSame(t, p.Used, p.Verifying, seed)
			require.False(t, p.Hides() && h.ProofOpen, "files are hidden during a proof: %d", seed)
		}
	}
}

func anyRows(r *rand.Rand) (*Farm, *farm.Dataset) {
	f := &Farm{Now: time.Unix(1e9, 0), Unit: 16}
	often := func() bool { return r.IntN(4) > 0 }
	name := func() string { return []string{"", "a", "a", "b", "c"}[r.IntN(5)] }
	labels := func() farm.Labels {
		return farm.Labels{
			Location: farm.Location{Disk: name(), Place: "w:" + name(), Dir: name()}, Complete: often(),
			Commitment: wire.ATXID{byte(r.IntN(2))}, Units: r.Uint32N(3), Growing: r.Uint32N(3),
		}
	}
	h := &farm.Dataset{
		Node: wire.NodeID{1}, ATXUnits: r.Uint32N(3), HasWorked: name() != "", Proving: !often(),
		ProofOpen: !often(), MoveTo: []string{"", "", "w", "w:a"}[r.IntN(4)],
		Choice:  farm.Choice{Labels: labels(), Finished: often(), Reinitialize: !often(), FullUnits: r.Uint32N(3)},
		Options: contract.IdentityOptions{Units: r.Uint32N(3), Shrink: often(), Deletable: r.Uint64N(40)},
		Tasks: []farm.CopyTask{{
			Work: farm.Work{Kind: contract.PostInit, Units: r.Uint32N(3), Target: labels().Location}, Running: often(),
		}},
	}
	for id := range int64(3) {
		f.Disks = append(f.Disks, farm.Disk{
			Name: name(), Place: contract.Place{Worker: "w", Disk: name()}, Mounted: often(), Listed: often(),
			Draining: !often(), Capacity: r.Uint64N(99), Seen: f.Now.Add(-time.Duration(r.IntN(16)) * time.Second),
		})
		c := farm.Copy{Labels: labels(), Bytes: r.Uint64N(48), Extent: r.Uint64N(48), Preferred: !often()}
		c.ID, c.SpareFor, c.Deletable = 1+id, r.Int64N(4), r.Uint64N(96)
		c.Invalid = !c.Complete && often()
		if often() {
			c.Verified = &f.Now
		} else {
			c.Failure, c.Wrong = "wrong", make([]uint64, r.IntN(2))
		}
		h.Copies = append(h.Copies, c)
	}
	return f, h
}
