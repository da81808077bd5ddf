package keys

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// Witness passes signatures of local identities that came from the network to the guard. A repeat changes nothing.
func (k *Keyring) Witness(ctx context.Context, seen ...guard.Sighting) error {
	return k.guard.Witness(ctx, seen...)
}

func (h *Holder) serveSightings(ctx context.Context) error {
	queue := bus.Queue{Length: 64, Bytes: queueBytes}
	_, err := bus.Serve(ctx, h.deps.Bus, contract.Witness(), queue, h.witness)
	return err
}

// witness shows the guard the messages of local identities that another service has seen in the network. It verifies
// their signatures itself, so that no service can halt an identity without its key.
func (h *Holder) witness(ctx context.Context, r contract.WitnessRequest) (contract.None, error) {
	genesis := h.cfg.Network.Genesis.ID()
	verifier := signing.NewVerifier(genesis[:])
	var seen []guard.Sighting
	for i := range r.Messages {
		m := &r.Messages[i]
		request := signing.RequestOf(signing.Domain(m.Domain), m.Body)
		if request == nil || !h.HasKey(m.NodeID) {
			continue
		}
		if !verifier.Verify(signing.Domain(m.Domain), m.NodeID, m.Body, m.Signature) {
			continue
		}
		hash, err := signing.SigningHash(genesis[:], request)
		if err != nil {
			return contract.None{}, err
		}
		seen = append(seen, guard.Sighting{NodeID: m.NodeID, Slot: request.Slot(), Hash: hash})
	}
	return contract.None{}, h.Witness(ctx, seen...)
}
