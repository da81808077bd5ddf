package state_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state"
)

// link returns the transactions of a proposal that state lacks.
func (w *world) link(layer wire.LayerID, raw []byte) []wire.TransactionID {
	reply, err := bus.Request(w.tb.Context(), w.caller, contract.LinkProposal(),
		contract.ProposedTransactions{Layer: layer, Transactions: []wire.TransactionID{txID(raw)}})
	require.NoError(w.tb, err)
	return reply.Transactions
}

func TestTransactions_ThatNeverPayAreDeleted(t *testing.T) {
	t.Parallel()
	const kept, sent, inPool = 20, 400, 100
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	a := wallets[0]
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start(func(c *state.Config) { c.KeptUnexecuted = kept })
	require.Equal(t, validation.Accept, w.gossip(a.spawn()).Action)
	spawning := block(first, atx, a.spawn())
	require.Equal(t, validation.Accept, w.offerBlock(spawning).Action)
	_, err := w.execute(first, spawning.ID())
	require.NoError(t, err)

	// Each nonce is lower than the last one, so only one of these can ever be executed.
	spend := func(i int) []byte { return a.spend(wire.Address{23: 1}, uint64(sent-i), 1) }
	const inProposal, inBlock = 0, 1
	for i := range sent {
		require.Equal(t, validation.Accept, w.gossip(spend(i)).Action)
		if i == inProposal {
			require.Empty(t, w.link(first+1, spend(i)))
		}
		if i == inBlock {
			require.Equal(t, validation.Accept, w.offerBlock(block(first+1, atx, spend(i))).Action)
		}
	}
	require.Eventually(t, func() bool {
		var stored int
		require.NoError(t, s.db.QueryRow(t.Context(), "SELECT count(*) FROM transactions").Scan(&stored))
		return stored <= inPool+2*kept
	}, time.Minute, 10*time.Millisecond)
	for _, needed := range [][]byte{a.spawn(), spend(inProposal), spend(inBlock), spend(sent - 1)} {
		require.Equal(t, 1, storedCount(t, s.db, txID(needed)))
	}
}

func TestLink_StrictRulesNeedAVerifiedTransaction(t *testing.T) {
	t.Parallel()
	net, _ := testNet(t, 0)
	net.RuleVersions = network.RuleSchedule{{Epoch: 3, Version: network.StrictRules}}
	w := newWorld(t, net)
	w.start()
	garbage := []byte("no transaction")
	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(garbage)), garbage).Action)
	require.Empty(t, w.link(net.FirstLayer(3)-1, garbage))
	require.Len(t, w.link(net.FirstLayer(3), garbage), 1)
}
