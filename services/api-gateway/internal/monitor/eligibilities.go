package monitor

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// fate is what became of an eligibility: rewarded, undecided, or the reason of a pb.Loss.
type fate string

const (
	rewarded  fate = "rewarded"
	undecided fate = "pending"

	nodeDown          fate = "node_down"
	notSynced         fate = "not_synced"
	noBeacon          fate = "no_beacon"
	notSigned         fate = "not_signed"
	proposingFailed   fate = "proposing_failed"
	proposalLate      fate = "proposal_late"
	notInOutput       fate = "not_in_hare_output"
	hareFailed        fate = "hare_failed"
	outputEmpty       fate = "hare_output_empty"
	votedDown         fate = "block_voted_down"
	identityMalicious fate = "identity_malicious"
)

// loss is a lost eligibility.
type loss struct {
	layer  wire.LayerID
	reason fate
}

// epochFates has the rows from which the fates of an epoch's eligibilities follow (ADR 0041).
type epochFates struct {
	network *network.Params
	epoch   wire.EpochID
	now     wire.LayerID
	// layers are those of the epoch, up to now.
	layers    []consensus.LayerOutcome
	schedules []consensus.Schedule
}

// readFates reads the rows of an identity, or with nil those of all.
func readFates(ctx context.Context, n *node.Node, epoch wire.EpochID, id []byte) (f *epochFates, err error) {
	f = &epochFates{network: &n.Network, epoch: epoch, now: n.CurrentLayer()}
	r := layersOf(&n.Network, epoch)
	// Layers are read first, so that the rewards of all that are applied are read, too.
	if f.layers, err = consensus.LayerOutcomes(ctx, n.DB, r.From, min(r.To, f.now)); err != nil {
		return nil, err
	}
	f.schedules, err = consensus.Schedules(ctx, n.DB, epoch, r.From, r.To, id)
	return f, err
}

// count counts the slots of a schedule, and returns the last one that was lost.
func (f *epochFates) count(s *consensus.Schedule) (out *pb.Eligibilities, last loss) {
	out = new(pb.Eligibilities)
	for proof := range slices.Chunk(s.Proofs, len(wire.VrfSignature{})) {
		out.Total++
		layer := vrf.EligibleLayer(wire.VrfSignature(proof), f.epoch, f.network.LayersPerEpoch)
		switch is := f.of(s, layer); is {
		case rewarded:
			out.Rewarded++
		case undecided:
			out.Pending++
		default:
			addLoss(out, string(is), 1)
			if layer > last.layer {
				last = loss{layer, is}
			}
		}
	}
	return out, last
}

func (f *epochFates) of(s *consensus.Schedule, layer wire.LayerID) fate {
	if slices.Contains(s.Rewards, int64(layer)) {
		return rewarded
	}
	if layer > f.now {
		return undecided
	}
	l, proposed := &f.layers[layer-f.network.FirstLayer(f.epoch)], slices.Contains(s.Ballots, int64(layer))
	switch {
	case l.Applied == nil && (proposed || layer == f.now):
		return undecided
	case s.Malicious != nil && *s.Malicious < f.network.Clock().Start(layer+1).UnixNano():
		return identityMalicious
	case proposed:
		return unrewarded(l)
	}
	return unproposed(l.Attempt)
}

// unproposed returns why an eligible identity has no ballot in a layer.
func unproposed(a consensus.Attempt) fate {
	switch a {
	case "":
		return nodeDown
	case consensus.AttemptNotSynced:
		return notSynced
	case consensus.AttemptNoBeacon:
		return noBeacon
	case consensus.AttemptInTime, consensus.AttemptLate:
		return notSigned
	}
	return proposingFailed
}

// unrewarded returns why a proposal in an applied layer earned nothing.
func unrewarded(l *consensus.LayerOutcome) fate {
	var empty wire.BlockID
	switch isEmpty := bytes.Equal(l.Applied, empty[:]); {
	case l.Attempt == consensus.AttemptFailed:
		return proposingFailed
	case l.Attempt == consensus.AttemptLate:
		return proposalLate
	case l.Output == nil && isEmpty:
		return hareFailed
	case bytes.Equal(l.Output, empty[:]) && isEmpty:
		return outputEmpty
	case l.Output != nil && !bytes.Equal(l.Output, l.Applied):
		return votedDown
	}
	return notInOutput
}

func addLoss(e *pb.Eligibilities, reason string, count uint32) {
	at := slices.IndexFunc(e.Losses, func(l *pb.Loss) bool { return l.Reason == reason })
	if at < 0 {
		at = len(e.Losses)
		e.Losses = append(e.Losses, &pb.Loss{Reason: reason})
	}
	e.Lost += count
	e.Losses[at].Count += count
	slices.SortFunc(e.Losses, func(a, b *pb.Loss) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Reason, b.Reason))
	})
}

func addEligibilities(sum, e *pb.Eligibilities) {
	sum.Total += e.GetTotal()
	sum.Rewarded += e.GetRewarded()
	sum.Pending += e.GetPending()
	for _, l := range e.GetLosses() {
		addLoss(sum, l.Reason, l.Count)
	}
}

// epochSlots has the eligibilities of an epoch.
type epochSlots struct {
	of map[wire.NodeID]*pb.Eligibilities
	// unscheduled is why an identity with an ATX has none.
	unscheduled fate
	// They are valid until expires.
	expires time.Time
}

// readEligibilities counts those of the last and the present epoch, and finds recent losses, also in earlier epochs.
func (e *earnings) readEligibilities(ctx context.Context, n *node.Node, now wire.LayerID, last *earnings) error {
	oldest := now - min(now, problems.RecentLayers)
	for epoch := min(n.Network.Epoch(oldest), max(e.epoch, 1)-1); epoch <= e.epoch; epoch++ {
		if e.slots[epoch] = last.slots[epoch]; time.Now().Before(e.slots[epoch].expires) {
			continue
		}
		f, err := readFates(ctx, n, epoch, nil)
		if err != nil {
			return err
		}
		slots := epochSlots{of: make(map[wire.NodeID]*pb.Eligibilities, len(f.schedules)), unscheduled: nodeDown}
		if ended := len(f.layers) - 1; ended > 0 { // the last layer may have no attempt yet
			slots.unscheduled = unproposed(f.layers[ended-1].Attempt)
		}
		if epoch < n.Network.Epoch(oldest) {
			slots.expires = e.of(epoch).expires
		}
		for i := range f.schedules {
			id := f.schedules[i].Node
			counts, lost := f.count(&f.schedules[i])
			slots.of[id] = counts
			if counts.Lost > 0 && lost.layer >= oldest {
				e.recentLosses[id] = lost
			}
		}
		e.slots[epoch] = slots
	}
	return nil
}
