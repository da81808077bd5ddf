package signer

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

func always() bool { return true }

// oneIdentity has the lease of the zero identity.
type oneIdentity struct{ db.Activation }

func (oneIdentity) HeldIdentities(context.Context) ([]activation.HeldIdentity, error) {
	return []activation.HeldIdentity{{Replica: "a"}}, nil
}

// Only its place assigns a result to an item.
func TestSigner_DropsAReplyOfAnotherLength(t *testing.T) {
	memory, q := bus.NewMemory(), bus.Queue{Length: 4}
	holder := connect(t, memory, contract.ActivationService)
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
	s := New(oneIdentity{}, connect(t, memory, contract.ConsensusService), always, slog.New(slog.DiscardHandler))
	require.NoError(t, s.Refresh(t.Context()))
	for i, expected := range []contract.SignOutcome{contract.SignUnknown, contract.Signed, contract.SignUnknown} {
		require.Equal(t, expected, s.Sign(t.Context(), make([]contract.SignItem, i+1))[0].Outcome)
		require.Equal(t, expected, s.Prove(t.Context(), make([]contract.VRFItem, i+1))[0].Outcome)
	}
}

func TestSigner_AsksOnlyWithinTheTrustWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := bus.NewMemory()
		_, err := bus.Serve(t.Context(), connect(t, memory, contract.ActivationService), contract.Sign("a"),
			bus.Queue{Length: 4}, func(context.Context, contract.SignRequest) (contract.SignReply, error) {
				return contract.SignReply{Results: []contract.SignResult{{Outcome: contract.Signed}}}, nil
			})
		require.NoError(t, err)
		renewal := time.Now().Add(time.Hour)
		trusted := func() bool { return time.Now().After(renewal) }
		s := New(oneIdentity{}, connect(t, memory, contract.ConsensusService), trusted, slog.New(slog.DiscardHandler))
		require.NoError(t, s.Refresh(t.Context()))
		items := make([]contract.SignItem, 1)
		require.Equal(t, contract.SignUnknown, s.Sign(t.Context(), items)[0].Outcome)

		renewal = time.Now().Add(time.Second)
		require.Equal(t, contract.Signed, s.Sign(t.Context(), items)[0].Outcome, "a late renewal costs no vote")
	})
}

// moving has the lease of the zero identity, which moves from a to b.
type moving struct {
	db.Activation
	at time.Time
}

func (m moving) HeldIdentities(context.Context) ([]activation.HeldIdentity, error) {
	if time.Now().Before(m.at) {
		return []activation.HeldIdentity{{Replica: "a"}}, nil
	}
	return []activation.HeldIdentity{{Replica: "b"}}, nil
}

func TestSigner_LeavesAFrozenHolderForItsSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := bus.NewMemory()
		for holder, takes := range map[string]time.Duration{"a": time.Hour, "b": 0} {
			_, err := bus.Serve(t.Context(), connect(t, memory, contract.ActivationService), contract.Sign(holder),
				bus.Queue{Length: 4},
				func(context.Context, contract.SignRequest) (contract.SignReply, error) {
					time.Sleep(takes)
					return contract.SignReply{Results: []contract.SignResult{{Outcome: contract.Signed}}}, nil
				})
			require.NoError(t, err)
		}
		leases := moving{at: time.Now().Add(15 * time.Second)}
		s := New(leases, connect(t, memory, contract.ConsensusService), always, slog.New(slog.DiscardHandler))
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		require.NoError(t, s.Refresh(ctx))
		require.Equal(t, contract.Signed, s.Sign(ctx, make([]contract.SignItem, 1))[0].Outcome)
		require.WithinDuration(t, leases.at, time.Now(), successorPoll)
	})
}

func connect(t *testing.T, memory *bus.Memory, service string) *bus.Conn {
	c, err := memory.Connect(service, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}
