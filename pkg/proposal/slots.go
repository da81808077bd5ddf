package proposal

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Slots returns the number of slots of an ATX in an epoch (spec 06 §4.1). Products wrap
// and the result is truncated to 32 bits, as in the whole network. The error is
// ErrZeroTotalWeight.
func Slots(weight, minWeight, totalWeight uint64, layerSize, layersPerEpoch uint32) (uint32, error) {
	if totalWeight == 0 {
		return 0, ErrZeroTotalWeight
	}
	n := weight * uint64(layerSize) * uint64(layersPerEpoch) / max(minWeight, totalWeight)
	return uint32(max(n, 1)), nil
}

// SlotMessage returns the VRF input of slot j.
func SlotMessage(beacon wire.Beacon, epoch wire.EpochID, nonce uint64, j uint32) []byte {
	m := vrf.VotingMessage{Beacon: beacon, Epoch: epoch, Nonce: nonce, Counter: j}
	return m.Bytes()
}

// Schedule returns the eligibility proofs by layer, ascending in J (spec 06 §4.2).
// proofs[j] proves slot j.
func Schedule(
	proofs []wire.VrfSignature, epoch wire.EpochID, layersPerEpoch uint32,
) map[wire.LayerID][]wire.VotingEligibility {
	schedule := make(map[wire.LayerID][]wire.VotingEligibility)
	for j := range proofs {
		layer := vrf.EligibleLayer(proofs[j], epoch, layersPerEpoch)
		schedule[layer] = append(schedule[layer], wire.VotingEligibility{J: uint32(j), Sig: proofs[j]})
	}
	for _, slots := range schedule {
		slices.SortFunc(slots, func(a, b wire.VotingEligibility) int { return cmp.Compare(a.J, b.J) })
	}
	return schedule
}
