package differential_test

import (
	"encoding/hex"
	"encoding/json"
	"math"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// author returns what makes the objects of the history.
func (w *world) author() *trial { return &trial{world: w, name: "history", store: w.shared} }

// enrol returns an identity of the history, with an ATX for each of some epochs.
func (c *trial) enrol(units uint32, from, to wire.EpochID) *smesher {
	return c.enrolMany(1, units, from, to)[0]
}

// enrolMany runs one PoET round for each epoch. The layers that pass meanwhile have no ballots, and too many of them
// leave the history undecided.
func (c *trial) enrolMany(n int, units uint32, from, to wire.EpochID) []*smesher {
	const ticks = 10
	all := many(n, func(int) *smesher { return c.smesher() })
	for _, s := range all {
		s.units, s.ticks = units, ticks
		c.weight += s.weight()
	}
	for target := from; target <= to; target++ {
		atxs := many(n, func(i int) candidate { return c.candidate(all[i], target) })
		r := newRound(leavesFor(ticks), many(n, func(i int) poet.Node { return atxs[i].member() })...)
		for i, a := range atxs {
			a.join(r, uint64(i))
			c.store.atxs[target-1] = append(c.store.atxs[target-1], a.id())
		}
	}
	return all
}

// writeHistory generates all epochs up to the live one. Each has one block, in its third layer.
func (w *world) writeHistory() {
	c := w.author()
	w.honest = []*smesher{c.enrol(1900, 2, live), c.enrol(300, 2, live), c.enrol(300, 2, live)}
	w.minor = c.enrol(40, 2, live)
	w.voters = c.enrolMany(80, 4, live-1, live)
	for e := wire.EpochID(2); e <= live; e++ {
		b := c.block(w.params.FirstLayer(e)+2, w.honest[0], w.minor)
		if e == 2 {
			b.TxIDs = c.spawnAccounts()
		}
		w.blocks = append(w.blocks, b.vote())
		c.writeBallots(e)
		c.list(c.ballot(w.minor, b.LayerIndex))
	}
}

func (c *trial) writeBallots(e wire.EpochID) {
	references := make(map[*smesher]*ballot)
	counts := many(len(c.honest), func(i int) uint32 { return c.slotsInHistory(c.honest[i], e) })
	for l := c.params.FirstLayer(e); epochOf(l) == e && l < firstLive+past; l++ {
		for i, s := range c.honest {
			slots := counts[i]
			proofs := s.slots(l, beaconOf(e), 0, slots, math.MaxInt)
			if len(proofs) == 0 {
				continue
			}
			b := c.ballot(s, l).declare(e, c.weight, c.store.atxs[e-1]...)
			b.EpochData.EligibilityCount, b.EligibilityProofs = slots, proofs
			if references[s] == nil {
				references[s] = b
			} else {
				b.refer(references[s])
			}
			c.list(b)
			c.anchors = append(c.anchors, b)
		}
	}
}

// slotsInHistory returns the number of slots that an identity declares. Nodes trust it in past epochs, and few ballots
// are synced sooner. But the few live layers alone cannot decide a long gap before them, and no node proposes before
// the history is decided. So the majority adds slots until it leaves no such gap.
func (c *trial) slotsInHistory(s *smesher, e wire.EpochID) uint32 {
	if e == live {
		return s.slotsAmong(c.weight)
	}
	slots := s.units / 100
	for e == live-1 && s == c.honest[0] && s.leavesGap(slots) {
		slots++
	}
	return slots
}

// leavesGap reports whether the last layers before the live epoch, however many, have less than 60% of their share of
// the slots. For the majority that is above the tortoise's threshold, a third of all weight (spec 06 §9.7).
func (s *smesher) leavesGap(slots uint32) bool {
	const covered = past / 2 // by the ballots of the live epoch
	found := 0
	for layers := 1; layers <= perEpoch; layers++ {
		found += len(s.slots(wire.LayerID(firstLive-layers), beaconOf(live-1), 0, slots, math.MaxInt))
		if 100*found*perEpoch < 60*int(slots)*(layers-covered) {
			return true
		}
	}
	return false
}

func (c *trial) list(b *ballot) { c.store.ballots[b.Layer] = append(c.store.ballots[b.Layer], b.id()) }

// writeGenesis generates only the ATXs of the first epoch, and serves its beacon and its active set.
func (w *world) writeGenesis(t *testing.T) {
	c := w.author()
	w.honest, w.minor = []*smesher{c.enrol(900, 2, 2)}, c.enrol(100, 2, 2)
	beacon, atxs := beaconOf(2), w.shared.atxs[1]
	update := section{"version": "https://spacemesh.io/bootstrap.schema.json.1.0", "data": section{"epoch": section{
		"number": 2, "beacon": hex.EncodeToString(beacon[:]),
		"activeSet": many(len(atxs), func(i int) string { return hex.EncodeToString(atxs[i][:]) }),
	}}}
	mux := http.NewServeMux()
	mux.HandleFunc("/epoch-2-update-bs", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(update)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	w.bootstrap = server.URL
}
