package state_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A layer that is executed before its block exists leaves out ineffective transactions,
// and has the same result as if it had been executed with the block.
func TestExecuteOptimistic_MakesTheBlock(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 2)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	a, b := wallets[0], wallets[1]
	spawn, unspawned := a.spawn(), b.spend(a.address, 3, 1)
	proposed := block(first, atx, spawn, unspawned)

	links, err := bus.Request(t.Context(), w.caller, contract.LinkProposal(), contract.ProposedTransactions{
		Layer: first, Transactions: proposed.TxIDs,
	})
	require.NoError(t, err)
	require.Equal(t, proposed.TxIDs, links.Transactions, "none is stored")
	_, err = bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(),
		contract.OptimisticRequest{Block: proposed.InnerBlock})
	require.ErrorIs(t, err, bus.NotFound)
	require.Equal(t, validation.Accept, w.fetchForProposal(spawn))
	require.Equal(t, validation.Ignore, w.fetchForProposal(unspawned))
	require.Equal(t, []wire.TransactionID{txID(spawn)}, w.selected(first, 10))
	links, err = bus.Request(t.Context(), w.caller, contract.LinkProposal(), contract.ProposedTransactions{
		Layer: first, Transactions: proposed.TxIDs,
	})
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{txID(unspawned)}, links.Transactions,
		"a block may list it, a proposal may not")
	require.Equal(t, []wire.TransactionID{txID(spawn)}, w.selected(first+1, 10), "the proposal is not accepted")
	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(unspawned)), unspawned).Action)
	links, err = bus.Request(t.Context(), w.caller, contract.LinkProposal(), contract.ProposedTransactions{
		Layer: first, Transactions: proposed.TxIDs,
	})
	require.NoError(t, err)
	require.Empty(t, links.Transactions, "stored transactions are not validated again")
	require.Empty(t, w.selected(first+2, 10), "a proposal lists it")

	gap := proposed.InnerBlock
	gap.LayerIndex++
	_, err = bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(), contract.OptimisticRequest{Block: gap})
	require.ErrorIs(t, err, bus.Conflict)
	reply, err := bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(),
		contract.OptimisticRequest{Block: proposed.InnerBlock})
	require.NoError(t, err)
	var made wire.Block
	require.NoError(t, codec.Decode(reply.Body, &made))
	require.Equal(t, reply.ID, made.ID())
	require.Equal(t, []wire.TransactionID{txID(spawn)}, made.TxIDs)
	require.Equal(t, proposed.Rewards, made.Rewards)

	again, err := bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(),
		contract.OptimisticRequest{Block: proposed.InnerBlock})
	require.NoError(t, err)
	require.Equal(t, reply, again)
	other := proposed.InnerBlock
	other.TickHeight++
	_, err = bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(), contract.OptimisticRequest{Block: other})
	require.ErrorIs(t, err, bus.Conflict)
	results := s.transactionsOf(t, a.address)
	require.Len(t, results, 1)
	require.Equal(t, reply.ID, results[0].Result.Block)

	_, err = w.revert(first - 1)
	require.NoError(t, err)
	same, err := w.execute(first, reply.ID)
	require.NoError(t, err, "the block is stored")
	require.Equal(t, reply.StateRoot, same.StateRoot)
}

// Transactions that a proposal of a future layer lists are not selected again, even after
// their account was reloaded.
func TestSelect_LeavesOutProposedTransactions(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	a := wallets[0]
	propose := func(layer wire.LayerID, raw []byte) {
		r, err := bus.Request(t.Context(), w.caller, contract.LinkProposal(), contract.ProposedTransactions{
			Layer: layer, Transactions: []wire.TransactionID{txID(raw)},
		})
		require.NoError(t, err)
		require.Empty(t, r.Transactions)
	}
	apply := func(b wire.Block) {
		require.Equal(t, validation.Accept, w.offerBlock(b).Action)
		_, err := w.execute(b.LayerIndex, b.ID())
		require.NoError(t, err)
	}
	spawn := a.spawn()
	require.Equal(t, validation.Accept, w.gossip(spawn).Action)
	apply(block(first, atx, spawn))
	one, two := a.spend(a.address, 1, 1), a.spend(a.address, 2, 1)
	require.Equal(t, validation.Accept, w.gossip(one).Action)
	require.Equal(t, validation.Accept, w.gossip(two).Action)
	propose(first+2, two)
	propose(first+4, two)
	apply(block(first+1, atx, one))
	require.Empty(t, w.selected(first+3, 10))
	_, err := w.execute(first+2, wire.BlockID{})
	require.NoError(t, err)
	require.Empty(t, w.selected(first+3, 10), "a later proposal lists it")
	_, err = w.execute(first+3, wire.BlockID{})
	require.NoError(t, err)
	_, err = w.execute(first+4, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{txID(two)}, w.selected(first+5, 10))
	s.stop(t)
}
