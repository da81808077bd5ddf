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
	spawn := wallets[0].spawn()
	unspawned := wallets[1].spend(wallets[0].address, 3, 1)
	proposed := block(first, atx, spawn, unspawned).InnerBlock
	execute := func(plan wire.InnerBlock) (contract.OptimisticReply, error) {
		return bus.Request(t.Context(), w.caller, contract.ExecuteOptimistic(), contract.OptimisticRequest{Block: plan})
	}

	_, err := execute(proposed)
	require.ErrorIs(t, err, bus.NotFound, "the transactions are not stored")
	require.Equal(t, validation.Accept, w.fetchForProposal(spawn))
	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(unspawned)), unspawned).Action)
	gap := proposed
	gap.LayerIndex++
	_, err = execute(gap)
	require.ErrorIs(t, err, bus.Conflict)
	reply, err := execute(proposed)
	require.NoError(t, err)

	t.Run("the block has only the effective transactions", func(t *testing.T) {
		var made wire.Block
		require.NoError(t, codec.Decode(reply.Body, &made))
		require.Equal(t, reply.ID, made.ID())
		require.Equal(t, []wire.TransactionID{txID(spawn)}, made.TxIDs)
		require.Equal(t, proposed.Rewards, made.Rewards)
	})
	t.Run("a repeat returns the same block", func(t *testing.T) {
		again, err := execute(proposed)
		require.NoError(t, err)
		require.Equal(t, reply, again)
	})
	t.Run("another plan conflicts", func(t *testing.T) {
		other := proposed
		other.TickHeight++
		_, err := execute(other)
		require.ErrorIs(t, err, bus.Conflict)
	})
	t.Run("the results name the block", func(t *testing.T) {
		results := s.transactionsOf(t, wallets[0].address)
		require.Len(t, results, 1)
		require.Equal(t, reply.ID, results[0].Result.Block)
	})
	t.Run("the block is stored", func(t *testing.T) {
		_, err := w.revert(first - 1)
		require.NoError(t, err)
		same, err := w.execute(first, reply.ID)
		require.NoError(t, err)
		require.Equal(t, reply.StateRoot, same.StateRoot)
	})
}

func TestLinkProposal_ReportsMissingTransactions(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 2)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.start()
	spawn := wallets[0].spawn()
	unspawned := wallets[1].spend(wallets[0].address, 3, 1)
	listed := []wire.TransactionID{txID(spawn), txID(unspawned)}
	link := func() (missing []wire.TransactionID) {
		reply, err := bus.Request(t.Context(), w.caller, contract.LinkProposal(),
			contract.ProposedTransactions{Layer: first, Transactions: listed})
		require.NoError(t, err)
		return reply.Transactions
	}
	require.Equal(t, listed, link(), "none is stored")

	require.Equal(t, validation.Accept, w.fetchForProposal(spawn))
	require.Equal(t, validation.Ignore, w.fetchForProposal(unspawned))
	require.Equal(t, []wire.TransactionID{txID(spawn)}, w.selected(first, 10))
	require.Equal(t, []wire.TransactionID{txID(unspawned)}, link(), "a block may list it, a proposal may not")
	require.Equal(t, []wire.TransactionID{txID(spawn)}, w.selected(first+1, 10), "the proposal is not accepted")

	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(unspawned)), unspawned).Action)
	require.Empty(t, link(), "stored transactions are not validated again")
	require.Empty(t, w.selected(first+2, 10), "a proposal lists it")
}

// Transactions that a proposal of an earlier layer lists are not selected again, even after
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
	require.Len(t, w.selected(first+3, 10), 1, "a proposal for a later layer does not hold it back")
	_, err = w.execute(first+3, wire.BlockID{})
	require.NoError(t, err)
	_, err = w.execute(first+4, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{txID(two)}, w.selected(first+5, 10))
	s.stop(t)
}
