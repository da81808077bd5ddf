package signer

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// oneIdentity has the lease of the zero identity.
type oneIdentity struct{ db.Activation }

func (oneIdentity) HeldIdentities(context.Context) ([]activation.HeldIdentity, error) {
	return []activation.HeldIdentity{{Replica: "a"}}, nil
}

// Only its place assigns a result to an item.
func TestSigner_DropsAReplyOfAnotherLength(t *testing.T) {
	memory, q := bus.NewMemory(func(contract.Outgoing) {}), bus.Queue{Length: 4, Full: actor.Reject}
	connect := func(service string) *bus.Conn {
		c, err := memory.Connect(service, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	holder := connect(contract.ActivationService)
	_, err := bus.Serve(t.Context(), holder, contract.Sign("a"), q,
		func(context.Context, contract.SignRequest) (contract.SignReply, error) {
			return contract.SignReply{Results: slices.Repeat([]contract.SignResult{{Outcome: contract.Signed}}, 2)}, nil
		})
	require.NoError(t, err)
	_, err = bus.Serve(t.Context(), holder, contract.ProveVRF("a"), q,
		func(context.Context, contract.VRFRequest) (contract.VRFReply, error) {
			return contract.VRFReply{Results: slices.Repeat([]contract.VRFResult{{Outcome: contract.Signed}}, 2)}, nil
		})
	require.NoError(t, err)
	s := New(oneIdentity{}, connect(contract.ConsensusService), slog.New(slog.DiscardHandler))
	require.NoError(t, s.Refresh(t.Context()))
	for i, expected := range []contract.SignOutcome{contract.SignUnknown, contract.Signed, contract.SignUnknown} {
		require.Equal(t, expected, s.Sign(t.Context(), make([]contract.SignItem, i+1))[0].Outcome)
		require.Equal(t, expected, s.Prove(t.Context(), make([]contract.VRFItem, i+1))[0].Outcome)
	}
}
