package state_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) fetchForProposal(raw []byte) validation.Action {
	r, err := bus.Request(w.tb.Context(), w.peers, contract.SyncIn(wire.HintTX),
		contract.FetchedObject{Hash: hashOf(txID(raw)), Body: raw, ForProposal: true})
	require.NoError(w.tb, err)
	return r.Action
}

func TestTransaction_WithoutFeeIsOnlyForBlocks(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w, a, first := newWorld(t, net), wallets[0], net.FirstEffectiveGenesis()+1
	s := w.start()
	free := a.sign(vm.SelfSpawn(vm.Wallet, &vm.WalletArgs{PublicKey: a.key.PublicKey()}, vm.Payload{}))
	require.Equal(t, validation.Ignore, w.fetchForProposal(free))
	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(free)), free).Action)
	s.stop(t)
	w.start()
	require.Empty(t, w.selected(first, 10), "peers would refuse the proposal")
}

func TestBlock_RewardIsZeroOnlyForAnATXWithoutWeight(t *testing.T) {
	t.Parallel()
	net, _ := testNet(t, 0)
	w, first, other := newWorld(t, net), net.FirstEffectiveGenesis()+1, wire.ATXID{2}
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	w.addATX(other, net.Epoch(first)-1, wire.NodeID{8}, wire.Address{23: 8})
	w.start()
	b := block(first, atx)
	b.Rewards = append(b.Rewards, wire.AnyReward{AtxID: other, Weight: wire.RatNum{Denom: 1}})
	require.Equal(t, validation.Accept, w.offerBlock(b).Action)
	_, err := w.execute(first, b.ID())
	require.NoError(t, err)
	_, err = storetest.Open(t, w.url, "activation").Exec(t.Context(), "UPDATE atxs SET weight = 1")
	require.NoError(t, err)
	b.LayerIndex++
	require.Equal(t, validation.Reject, w.offerBlock(b).Action)
}
