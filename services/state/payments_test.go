package state_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// payouts is a running service with a spawned account that pays.
type payouts struct {
	*world
	service *running
	payer   wallet
	// next is the first layer that is not applied.
	next wire.LayerID
}

func newPayouts(t *testing.T, change ...func(*state.Config)) *payouts {
	net, wallets := testNet(t, 1)
	p := &payouts{world: newWorld(t, net), payer: wallets[0], next: net.FirstEffectiveGenesis() + 1}
	p.addATX(atx, net.Epoch(p.next)-1, wire.NodeID{9}, wire.Address{23: 9})
	p.service = p.start(change...)
	require.Equal(t, validation.Accept, p.gossip(p.payer.spawn()).Action)
	p.apply(txID(p.payer.spawn()))
	return p
}

func (p *payouts) payout(nonce uint64) []byte { return p.payer.spend(wire.Address{23: 1}, nonce, 1) }

// pay submits payouts with the nonces that the service projects.
func (p *payouts) pay(n int) (ids []wire.TransactionID) {
	for range n {
		reply, err := bus.Request(p.tb.Context(), p.api, contract.Projected(),
			contract.ProjectedRequest{Addresses: []wire.Address{p.payer.address}})
		require.NoError(p.tb, err)
		raw := p.payout(reply.Projections[0].Nonce)
		require.Equal(p.tb, validation.Result{Action: validation.Accept}, p.submit(raw))
		ids = append(ids, txID(raw))
	}
	return ids
}

// apply applies the next layer with a block, and requires that all its transactions are executed.
func (p *payouts) apply(ids ...wire.TransactionID) {
	made := block(p.next, atx)
	made.TxIDs = ids
	require.Equal(p.tb, validation.Accept, p.offerBlock(made).Action)
	reply, err := p.execute(p.next, made.ID())
	require.NoError(p.tb, err)
	require.EqualValues(p.tb, len(ids), reply.Executed)
	p.next++
}

// restartLater replaces the service by one whose clock is an hour ahead.
func (p *payouts) restartLater() {
	p.service.stop(p.tb)
	p.now = func() time.Time { return time.Now().Add(time.Hour) }
	p.service = p.start()
}

func TestPayouts_AreNotOvertakenWhenTheirProposalIsLost(t *testing.T) {
	t.Parallel()
	p := newPayouts(t)
	ids := p.pay(2)
	require.Empty(t, p.link(p.next, p.payout(1)))
	require.Empty(t, p.selected(p.next+1, 10), "the second payout must not go ahead")
	_, err := p.execute(p.next, wire.BlockID{})
	require.NoError(t, err)
	p.next++
	require.Equal(t, ids, p.selected(p.next, 10), "after a layer without a block")

	require.Empty(t, p.link(p.next, p.payout(1)))
	p.apply()
	require.Equal(t, ids, p.selected(p.next, 10), "after a block without that proposal")
}

func TestPayouts_BeyondOneBlockSurviveSweepsAndARestart(t *testing.T) {
	t.Parallel()
	const kept = 8
	p := newPayouts(t, func(c *state.Config) { c.KeptUnexecuted = kept })
	ids := p.pay(mempool.MaxNonces + 2)
	// These rivals are newer than all payouts, so a sweep that deletes one has passed over the payouts.
	rival := func(i uint64) []byte { return p.payer.spend(wire.Address{23: 2}, 1, i) }
	for i := range uint64(2 * kept) {
		require.Equal(t, validation.Accept, p.gossip(rival(i)).Action)
	}
	require.Eventually(t, func() bool { return storedCount(t, p.service.db, txID(rival(0))) == 0 },
		time.Minute, 10*time.Millisecond)
	p.restartLater()
	ids = append(ids, p.pay(1)...)

	require.Equal(t, ids[:mempool.MaxNonces], p.selected(p.next, 1000))
	p.apply(ids[:mempool.MaxNonces]...)
	require.Equal(t, ids[mempool.MaxNonces:], p.selected(p.next, 1000))
}

func TestSelect_WaitsSomeLayersForAMissingNonce(t *testing.T) {
	t.Parallel()
	p := newPayouts(t, func(c *state.Config) { c.Network.LayerDuration = 5 * time.Minute })
	require.Equal(t, validation.Accept, p.gossip(p.payout(2)).Action)
	require.Empty(t, p.selected(p.next, 10))
	p.restartLater()
	require.Len(t, p.selected(p.next, 10), 1)
}

func TestPayouts_ArePublishedAgainWhilePending(t *testing.T) {
	t.Parallel()
	p := newPayouts(t)
	p.apply(p.pay(2)[0])
	p.restartLater()

	expected := [][]byte{p.payout(1), p.payout(2), p.payout(2)}
	published := natstest.Published(t, p.connect(contract.GossipService), contract.TopicTransaction)
	require.Equal(t, expected, [][]byte{<-published, <-published, <-published})
}

func TestSubmit_FormerLeaderStoresNothing(t *testing.T) {
	t.Parallel()
	p := newPayouts(t)
	_, err := p.service.db.Exec(t.Context(), "UPDATE lease SET term = term + 1")
	require.NoError(t, err)
	_, err = bus.Request(t.Context(), p.api, contract.SubmitTransaction(), p.payout(1))
	require.ErrorIs(t, err, bus.Draining)
	require.Zero(t, storedCount(t, p.service.db, txID(p.payout(1))))
}

func TestSubmit_RefusesWhatNoBlockCanHold(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	net.BlockGasLimit = 50_000
	w := newWorld(t, net)
	s := w.start()
	spawn := wallets[0].spawn()
	require.EqualValues(t, mempool.RuleGas, w.submit(spawn).Rule)
	require.Zero(t, storedCount(t, s.db, txID(spawn)))
	require.Equal(t, validation.Accept, w.gossip(spawn).Action)
}

func TestSubmit_CommitThatLandsLateReachesTheMempool(t *testing.T) {
	t.Parallel()
	p := newPayouts(t, func(c *state.Config) { c.Repair = 10 * time.Millisecond })
	ctx, raw := t.Context(), p.payout(1)
	// This stands for the commit of the failed write, which Postgres has not finished.
	late, err := storetest.Open(t, p.url, "state").Begin(ctx)
	require.NoError(t, err)
	defer late.Rollback(ctx)
	_, err = late.Exec(ctx, "SELECT FROM lease FOR SHARE")
	require.NoError(t, err)
	storetest.Full("state.transactions").During(t, storetest.Open(t, p.url, ""), func() {
		_, err := bus.Request(ctx, p.api, contract.SubmitTransaction(), raw)
		require.ErrorIs(t, err, bus.Internal)
	})
	require.Eventually(t, func() bool { return len(p.selected(p.next, 10)) == 0 }, time.Minute, time.Millisecond)

	header := &wire.TxHeader{Principal: p.payer.address, Nonce: 1, MaxGas: 1, GasPrice: 1}
	_, err = db.StoreTransactionsTx(ctx, late, []db.Transaction{{ID: txID(raw), Raw: raw, Header: header}})
	require.NoError(t, err)
	require.NoError(t, late.Commit(ctx))
	require.Eventually(t, func() bool { return len(p.selected(p.next, 10)) == 1 }, time.Minute, time.Millisecond)
}
