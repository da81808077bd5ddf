package monitor

import (
	"bytes"
	"context"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// outcome is what became of a chance to earn: it was rewarded, it is undecided, or it was lost for some reason.
type outcome string

const (
	rewarded  outcome = "rewarded"
	undecided outcome = "pending"

	// An eligibility is lost for one of these reasons, which pb.Loss shows.
	nodeDown          outcome = "node_down"
	notSynced         outcome = "not_synced"
	noBeacon          outcome = "no_beacon"
	notSigned         outcome = "not_signed"
	proposingFailed   outcome = "proposing_failed"
	proposalLate      outcome = "proposal_late"
	notInOutput       outcome = "not_in_hare_output"
	hareFailed        outcome = "hare_failed"
	outputEmpty       outcome = "hare_output_empty"
	votedDown         outcome = "block_voted_down"
	identityMalicious outcome = "identity_malicious"

	// halted replaces notSigned in the income. Weight is lost for an activation.Cause, or to a slower PoET.
	halted             = outcome(activation.Halted)
	slowerPoet outcome = "slower_poet"
)

// loss is a lost eligibility.
type loss struct {
	layer  wire.LayerID
	reason outcome
}

// eligibilityRows has the rows from which the outcomes of an epoch's eligibilities follow (docs/design/services.md).
type eligibilityRows struct {
	network *network.Params
	epoch   wire.EpochID
	now     wire.LayerID
	// layers has the layers of the epoch, up to now.
	layers []consensus.LayerOutcome
	// identities has for each identity the VRF proofs of its eligibilities, and the layers of its ballots and rewards.
	identities []consensus.Schedule
}

// readEligibilityRows reads an epoch for one identity, or for all identities if id is nil.
func readEligibilityRows(ctx context.Context, n *node.Node, epoch wire.EpochID, id []byte) (*eligibilityRows, error) {
	now := n.CurrentLayer()
	span := layersOf(&n.Network, epoch)
	// The layers are read before the rewards. Otherwise a layer that is applied meanwhile would seem to have paid
	// nothing.
	layers, err := consensus.LayerOutcomes(ctx, n.DB, span.From, min(span.To, now))
	if err != nil {
		return nil, err
	}
	identities, err := consensus.Schedules(ctx, n.DB, epoch, span.From, span.To, id)
	if err != nil {
		return nil, err
	}
	return &eligibilityRows{network: &n.Network, epoch: epoch, now: now, layers: layers, identities: identities}, nil
}

// count counts an identity's eligibilities by outcome. Each VRF proof is one eligibility, and determines its layer.
func (r *eligibilityRows) count(identity *consensus.Schedule) (counts *pb.Eligibilities, latestLoss loss) {
	counts = new(pb.Eligibilities)
	for proof := range slices.Chunk(identity.Proofs, len(wire.VrfSignature{})) {
		counts.Total++
		layer := vrf.EligibleLayer(wire.VrfSignature(proof), r.epoch, r.network.LayersPerEpoch)
		switch result := r.outcomeOf(identity, layer); result {
		case rewarded:
			counts.Rewarded++
		case undecided:
			counts.Pending++
		default:
			addLostEligibilities(counts, string(result), 1)
			if layer > latestLoss.layer {
				latestLoss = loss{layer: layer, reason: result}
			}
		}
	}
	return counts, latestLoss
}

// outcomeOf returns what became of an identity's eligibility in a layer.
func (r *eligibilityRows) outcomeOf(identity *consensus.Schedule, layer wire.LayerID) outcome {
	if slices.Contains(identity.Rewards, int64(layer)) {
		return rewarded
	}
	if layer > r.now {
		return undecided
	}
	row := &r.layers[layer-r.network.FirstLayer(r.epoch)]
	proposed := slices.Contains(identity.Ballots, int64(layer))
	// A layer pays when it is applied. Until then a proposal may earn, and in the current layer one may still be made.
	mayStillPay := row.Applied == nil && (proposed || layer == r.now)
	layerEnd := r.network.Clock().Start(layer + 1)
	maliciousByThen := identity.Malicious != nil && *identity.Malicious < layerEnd.UnixNano()
	switch {
	case mayStillPay:
		return undecided
	case maliciousByThen:
		return identityMalicious
	case proposed:
		return whyNotRewarded(row)
	default:
		return whyNotProposed(row.Attempt)
	}
}

// whyNotProposed returns why an eligible identity has no ballot in a layer, from the node's attempt to propose in it.
func whyNotProposed(attempt consensus.Attempt) outcome {
	switch attempt {
	case "": // the node has recorded no attempt
		return nodeDown
	case consensus.AttemptNotSynced:
		return notSynced
	case consensus.AttemptNoBeacon:
		return noBeacon
	case consensus.AttemptInTime, consensus.AttemptLate: // the node has proposed, but not for this identity
		return notSigned
	default:
		return proposingFailed
	}
}

// whyNotRewarded returns why a proposal in an applied layer earned nothing. Hare agrees on a block as the layer's
// output, but the votes of later layers decide which block is applied.
func whyNotRewarded(layer *consensus.LayerOutcome) outcome {
	var noBlock wire.BlockID
	appliedEmpty := bytes.Equal(layer.Applied, noBlock[:])
	hareAgreed := layer.Output != nil
	switch {
	case layer.Attempt == consensus.AttemptFailed:
		return proposingFailed
	case layer.Attempt == consensus.AttemptLate:
		return proposalLate
	case appliedEmpty && !hareAgreed:
		return hareFailed
	case appliedEmpty && bytes.Equal(layer.Output, noBlock[:]):
		return outputEmpty
	case hareAgreed && !bytes.Equal(layer.Output, layer.Applied):
		return votedDown
	default:
		return notInOutput
	}
}

// whyNotComputed returns why the node has not computed the eligibilities of an identity that has an ATX. It judges by
// the layer before the newest layer, which may have no attempt yet.
func (r *eligibilityRows) whyNotComputed() outcome {
	if len(r.layers) < 2 {
		return nodeDown
	}
	return whyNotProposed(r.layers[len(r.layers)-2].Attempt)
}
