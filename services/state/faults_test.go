package state_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state"
)

// An internal error does not count against the peer, and the object is accepted when it arrives again.
func TestIntake_HasNoResultWhileATableFails(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	defer w.start(func(c *state.Config) { c.Repair = 10 * time.Millisecond }).stop(t)
	admin := storetest.Open(t, w.url, "")
	fails := func(kind wire.Hint, hash wire.Hash32, body []byte, faults ...storetest.Fault) {
		for _, fault := range faults {
			fault.During(t, admin, func() {
				_, err := bus.Request(t.Context(), w.peers, contract.SyncIn(kind),
					contract.FetchedObject{Hash: hash, Body: body})
				require.ErrorIs(t, err, bus.Internal, fault)
			})
		}
	}
	spawn, noTransactions := wallets[0].spawn(), storetest.Missing("state.transactions")
	fails(wire.HintTX, hashOf(txID(spawn)), spawn, noTransactions, storetest.Missing("state.accounts"),
		storetest.Full("state.transactions"))
	require.Eventually(t, func() bool { return len(w.selected(first, 10)) == 0 }, 20*time.Second, time.Millisecond,
		"the mempool drops a transaction that was not stored")
	require.Equal(t, validation.Accept, w.gossip(spawn).Action)

	made := block(first, atx, spawn)
	noTransactions.During(t, admin, func() {
		_, err := bus.Request(t.Context(), w.caller, contract.LinkProposal(),
			contract.ProposedTransactions{Layer: first, Transactions: made.TxIDs})
		require.ErrorIs(t, err, bus.Internal)
	})
	fails(wire.HintBlock, wire.Pad32(made.ID()), codec.MustEncode(&made), noTransactions,
		storetest.Missing("activation.atxs"), storetest.Full("state.blocks"))
	require.Equal(t, validation.Accept, w.offerBlock(made).Action)
	reply, err := w.execute(first, made.ID())
	require.NoError(t, err)
	require.EqualValues(t, 1, reply.Executed)
}
