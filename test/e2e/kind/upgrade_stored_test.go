//go:build !kind || kind_upgrade

package kind

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// stored is what a node shows of its database, up to a layer and an epoch.
type stored struct {
	// fixed has what never changes again.
	fixed struct {
		Layers []struct {
			Number    uint32
			StateHash string
			Block     struct{ ID string }
		}
		// Settings has the coinbase, the units, the schedule and the commitment of each identity.
		Settings map[string]string
	}
	// These lists have no order.
	rewards, activations []object
	balances             map[string]uint64
	idle                 string
	histories            map[string]*pb.IdentityHistory
}

func (n node) stored(t *testing.T, layer, epoch uint32) (s stored) {
	t.Helper()
	var lists struct{ Rewards, Activations []object }
	n.list("LayerService", object{"endLayer": layer}, &s.fixed)
	n.list("RewardService", object{"endLayer": layer}, &lists)
	n.list("ActivationService", object{"endEpoch": epoch}, &lists)
	s.rewards, s.activations = lists.Rewards, lists.Activations
	s.balances, s.idle = n.balances(), n.idleAccount()
	s.fixed.Settings = make(map[string]string)
	s.histories = make(map[string]*pb.IdentityHistory)
	for _, i := range n.identities() {
		h := n.history(i.Id)
		s.histories[i.Id] = h
		s.fixed.Settings[i.Id] = fmt.Sprintln(i.Name, i.Units, i.Schedule, h.Coinbase, h.Commitment)
		require.Equal(t, n.addressOf("other.json"), h.Coinbase, i.Name)
		require.NotEmpty(t, h.Signatures, i.Name)
		require.NotEmpty(t, h.Proofs, i.Name)
	}
	require.NotEmpty(t, s.fixed.Layers)
	require.NotEmpty(t, s.rewards)
	require.NotEmpty(t, s.activations)
	require.NotZero(t, s.balances[s.idle])
	return s
}

func (n node) balances() map[string]uint64 {
	var reply struct {
		Accounts []struct {
			Address string
			Current struct {
				Balance uint64 `json:",string"`
			}
		}
	}
	n.list("AccountService", object{}, &reply)
	balances := make(map[string]uint64)
	for _, account := range reply.Accounts {
		balances[account.Address] = account.Current.Balance
	}
	return balances
}

// requireKept compares with a later state. Meanwhile coinbases may have earned, and identities signed.
func (s stored) requireKept(t *testing.T, later stored) {
	t.Helper()
	require.Equal(t, s.fixed, later.fixed)
	require.ElementsMatch(t, s.rewards, later.rewards)
	require.ElementsMatch(t, s.activations, later.activations)
	require.Equal(t, s.balances[s.idle], later.balances[s.idle])
	for address, balance := range s.balances {
		require.GreaterOrEqual(t, later.balances[address], balance, address)
	}
	for id, before := range s.histories {
		after := later.histories[id]
		require.Equal(t, pb.SigningState_SIGNING_STATE_ACTIVE, after.Identity.Signing.State, after.Identity.Signing)
		require.Subset(t, proofEnds(after), proofEnds(before))
		highest := highestSlots(after)
		for kind, slot := range highestSlots(before) {
			require.Contains(t, highest, kind)
			require.GreaterOrEqual(t, highest[kind], slot, kind)
		}
	}
}

func proofEnds(h *pb.IdentityHistory) (ends []int64) {
	for _, p := range h.Proofs {
		ends = append(ends, p.Ended.AsTime().UnixMicro())
	}
	return ends
}

// highestSlots returns the last slot in which an identity has signed, by the kind of message.
func highestSlots(h *pb.IdentityHistory) map[string]uint32 {
	slots := make(map[string]uint32)
	for _, s := range h.Signatures {
		if s.Refusal == "" {
			slots[s.Kind] = max(slots[s.Kind], s.Slot)
		}
	}
	return slots
}
