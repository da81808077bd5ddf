package state_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state"
)

// wallet is an account of the test's genesis.
type wallet struct {
	key     signing.WalletKey
	address wire.Address
	net     *network.Params
}

// testNet returns a network with n funded wallets that are not spawned.
func testNet(tb testing.TB, n int) (network.Params, []wallet) {
	net := network.Standalone()
	net.Genesis = network.Genesis{Time: time.Unix(1_700_000_000, 0), ExtraData: tb.Name()[:4]}
	wallets := make([]wallet, n)
	for i := range wallets {
		key := signing.NewWalletKey([32]byte{byte(i + 1), byte(i >> 8)})
		wallets[i] = wallet{key, vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()}), &net}
		net.Genesis.Accounts = append(net.Genesis.Accounts, network.GenesisAccount{
			Address: address.Text(net.HRP, wallets[i].address), Balance: 1e12,
		})
	}
	return net, wallets
}

func (w wallet) sign(unsigned []byte) []byte {
	id := w.net.Genesis.ID()
	signature := w.key.SignTransaction(id[:], unsigned)
	return append(unsigned, signature[:]...)
}

func (w wallet) spawn() []byte {
	return w.sign(vm.SelfSpawn(vm.Wallet, &vm.WalletArgs{PublicKey: w.key.PublicKey()}, vm.Payload{GasPrice: 1}))
}

func (w wallet) spend(to wire.Address, nonce, amount uint64) []byte {
	return w.sign(vm.Spend(w.address, vm.SpendArgs{To: to, Amount: amount}, vm.Payload{Nonce: nonce, GasPrice: 1}))
}

func txID(raw []byte) wire.TransactionID { return wire.NewRawTx(raw).ID }

func hashOf(id wire.TransactionID) wire.Hash32 { return wire.Hash32(id) }

// block makes a block of a layer with one reward.
func block(layer wire.LayerID, atx wire.ATXID, raws ...[]byte) wire.Block {
	b := wire.Block{
		InnerBlock: wire.InnerBlock{
			LayerIndex: layer, Rewards: []wire.AnyReward{{AtxID: atx, Weight: wire.RatNum{Num: 1, Denom: 1}}},
		},
	}
	for _, raw := range raws {
		b.TxIDs = append(b.TxIDs, txID(raw))
	}
	return b
}

func (w *world) offerBlock(b wire.Block) validation.Result {
	return w.sync(wire.HintBlock, wire.Pad32(b.ID()), codec.MustEncode(&b))
}

func (w *world) gossip(raw []byte) validation.Result {
	w.tb.Helper()
	j, err := bus.Request(w.tb.Context(), w.peers, contract.GossipIn(contract.TopicTransaction),
		contract.PeerMessage{Peer: "12D3", Body: raw})
	require.NoError(w.tb, err)
	return j
}

func (w *world) submit(raw []byte) validation.Result {
	w.tb.Helper()
	j, err := bus.Request(w.tb.Context(), w.api, contract.SubmitTransaction(), raw)
	require.NoError(w.tb, err)
	return j
}

func (w *world) selected(layer wire.LayerID, n uint32) []wire.TransactionID {
	w.tb.Helper()
	r, err := bus.Request(w.tb.Context(), w.caller, contract.Select(), contract.SelectRequest{Layer: layer, Count: n})
	require.NoError(w.tb, err)
	return r.Transactions
}

var atx = wire.ATXID{1}

// A transaction goes from gossip to proposals, into a block, and has a result. After a
// restart the mempool is the same.
func TestTransactions_FromGossipToResult(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 3)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	a, b := wallets[0], wallets[1]

	spawn := a.spawn()
	require.Equal(t, validation.Accept, w.gossip(spawn).Action)
	require.Equal(t, validation.Result{Action: validation.Ignore, Rule: "duplicate"}, w.gossip(spawn))
	early := a.spend(b.address, 1, 5)
	require.Equal(t, validation.Ignore, w.gossip(early).Action, "its principal is not spawned")
	forged := b.spawn()
	forged[len(forged)-1] ^= 1
	require.Equal(t, validation.Result{Action: validation.Ignore, Rule: "signature"}, w.gossip(forged))
	require.Equal(t, []wire.TransactionID{txID(spawn)}, w.selected(first, 10))

	made := block(first, atx, spawn, early)
	missing := w.offerBlock(made)
	require.Equal(t, validation.Ignore, missing.Action)
	require.Equal(t, []validation.Missing{{Hint: wire.HintTX, Hash: hashOf(txID(early))}}, missing.Missing)
	require.Equal(t, validation.Accept, w.sync(wire.HintTX, hashOf(txID(early)), early).Action,
		"a block may list anything")
	require.Equal(t, validation.Accept, w.offerBlock(made).Action)
	require.Empty(t, w.selected(first+1, 10), "a block includes it")

	reply, err := w.execute(first, made.ID())
	require.NoError(t, err)
	require.Equal(t, uint32(2), reply.Executed)
	next := a.spend(b.address, 2, 7)
	require.Equal(t, validation.Accept, w.gossip(next).Action)
	require.Equal(t, validation.Result{Action: validation.Ignore, Rule: "nonce_too_low"},
		w.gossip(a.spend(b.address, 1, 8)))
	require.Equal(t, []wire.TransactionID{txID(next)}, w.selected(first+1, 10))

	results := s.transactionsOf(t, b.address)
	require.Len(t, results, 1)
	require.Equal(t, txID(early), results[0].ID)
	require.Equal(t, made.ID(), results[0].Result.Block)
	paid, err := read.ListRewards(t.Context(), s.db,
		read.RewardFilter{Layers: read.Everything(), Coinbase: new(wire.Address{23: 9})[:]}, read.Page{Limit: 2})
	require.NoError(t, err)
	require.Len(t, paid, 1)

	s.stop(t)
	w.start()
	require.Equal(t, []wire.TransactionID{txID(next)}, w.selected(first+1, 10), "the mempool is reloaded")
	_, err = w.revert(first - 1)
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{txID(spawn), txID(early), txID(next)}, w.selected(first+1, 10),
		"the reverted block may never be applied again")
	_, err = w.execute(first, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{txID(spawn), txID(early), txID(next)}, w.selected(first+2, 10),
		"reverted transactions are pending again")
	_, err = w.revert(first - 1)
	require.NoError(t, err)
	again, err := w.execute(first, made.ID())
	require.NoError(t, err)
	require.Equal(t, reply, again)
}

func TestSubmit_OnlyOneOfEqualOnesIsNew(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	w.start()
	raw, rules := wallets[0].spawn(), make([]string, 16)
	var clients actor.Group
	for i := range rules {
		clients.Go(func() error {
			j, err := bus.Request(t.Context(), w.api, contract.SubmitTransaction(), raw)
			rules[i] = j.Rule
			return err
		})
	}
	require.NoError(t, clients.Wait())
	require.ElementsMatch(t, append(slices.Repeat([]string{"duplicate"}, len(rules)-1), ""), rules)
}

// A client's transaction is stored and published once. Gossip may deliver it back without
// consequences for the peer.
func TestSubmit_PublishesOnce(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 2)
	w := newWorld(t, net)
	w.start()
	first, second := wallets[0].spawn(), wallets[1].spawn()
	require.Equal(t, validation.Accept, w.submit(first).Action)
	require.Equal(t, validation.Accept, w.submit(first).Action)
	require.Equal(t, validation.Accept, w.gossip(first).Action)
	require.Equal(t, validation.Ignore, w.submit([]byte("nonsense")).Action)
	require.Equal(t, validation.Accept, w.submit(second).Action)

	published := natstest.Published(t, w.connect(contract.GossipService), contract.TopicTransaction)
	require.Equal(t, [][]byte{first, second}, [][]byte{<-published, <-published})
}

// rivals is a running service that has stored three blocks for the first layer, and applied none.
type rivals struct {
	*world
	service *running
	genesis wire.LayerID
	// funded is the only account of the genesis.
	funded wire.Address
	// good and other differ only in their height. unpaid rewards an ATX of another epoch.
	good, other, unpaid wire.BlockID
}

func newRivals(t *testing.T) rivals {
	t.Helper()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	genesis := net.FirstEffectiveGenesis()
	late := wire.ATXID{2} // targets another epoch
	w.addATX(atx, net.Epoch(genesis+1)-1, wire.NodeID{9}, wire.Address{23: 9})
	w.addATX(late, net.Epoch(genesis+1), wire.NodeID{8}, wire.Address{23: 8})
	s := w.start()
	good, other, unpaid := block(genesis+1, atx), block(genesis+1, atx), block(genesis+1, late)
	other.TickHeight = 3
	for _, b := range []wire.Block{good, other, unpaid} {
		require.Equal(t, validation.Accept, w.offerBlock(b).Action)
		require.Equal(t, validation.Accept, w.offerBlock(b).Action)
	}
	return rivals{
		world: w, service: s, genesis: genesis, funded: wallets[0].address,
		good: good.ID(), other: other.ID(), unpaid: unpaid.ID(),
	}
}

func TestExecute_AppliesEmptyLayersTogether(t *testing.T) {
	t.Parallel()
	const empty = 20
	net, wallets := testNet(t, 2)
	w := newWorld(t, net)
	first := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(first)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	released := wallets[0].spawn()
	packed := wallets[1].spawn()
	rejected := block(first+3, atx, released, packed)
	next := block(first+empty, atx, packed)
	for _, result := range []validation.Result{
		w.gossip(released), w.gossip(packed), w.offerBlock(rejected), w.offerBlock(next),
	} {
		require.Equal(t, validation.Accept, result.Action)
	}

	request := contract.ExecuteRequest{Layer: first, Next: make([]wire.BlockID, empty)}
	request.Next[empty-1] = next.ID()
	reply, err := bus.Request(t.Context(), w.caller, contract.Execute(), request)
	require.NoError(t, err)
	require.EqualValues(t, empty-1, reply.Next, "the batch ends before the block")
	require.Equal(t, []wire.TransactionID{txID(released)}, w.selected(first+empty+1, 10))
	together, err := read.AppliedBetween(t.Context(), s.db, first, read.Latest)
	require.NoError(t, err)

	_, err = w.revert(first - 1)
	require.NoError(t, err)
	for layer := first; layer < first+empty; layer++ {
		_, err := w.execute(layer, wire.BlockID{})
		require.NoError(t, err)
	}
	oneByOne, err := read.AppliedBetween(t.Context(), s.db, first, read.Latest)
	require.NoError(t, err)
	require.Equal(t, oneByOne, together)
}

func TestExecute_RequiresOrder(t *testing.T) {
	t.Parallel()
	w := newRivals(t)
	genesis := w.genesis
	for name, c := range map[string]struct {
		layer wire.LayerID
		block wire.BlockID
		code  bus.Code
	}{
		"gap":                  {genesis + 2, wire.BlockID{}, bus.Conflict},
		"genesis":              {genesis, w.good, bus.Conflict},
		"before it":            {genesis - 1, wire.BlockID{}, bus.Conflict},
		"unknown block":        {genesis + 1, wire.BlockID{7}, bus.NotFound},
		"atx of another epoch": {genesis + 1, w.unpaid, bus.NotFound},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := w.execute(c.layer, c.block)
			require.ErrorIs(t, err, c.code)
		})
	}
	_, err := w.execute(genesis+1, w.good)
	require.NoError(t, err, "the refusals have changed nothing")
	_, err = w.execute(genesis+2, w.other)
	require.ErrorIs(t, err, bus.BadRequest, "a block of another layer")
}

func TestExecute_RepeatsOnlyWithTheSameBlock(t *testing.T) {
	t.Parallel()
	w := newRivals(t)
	_, err := w.execute(w.genesis, wire.BlockID{})
	require.NoError(t, err, "a repeat of what the state started from")
	one, err := w.execute(w.genesis+1, w.good)
	require.NoError(t, err)
	same, err := w.execute(w.genesis+1, w.good)
	require.NoError(t, err)
	require.Equal(t, one, same)
	_, err = w.execute(w.genesis+1, w.other)
	require.ErrorIs(t, err, bus.Conflict)
}

func TestRevert_GoesBackToGenesisAtMost(t *testing.T) {
	t.Parallel()
	w := newRivals(t)
	one, err := w.execute(w.genesis+1, w.good)
	require.NoError(t, err)
	empty, err := w.execute(w.genesis+2, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, wire.Sum(), empty.StateRoot)

	_, err = w.revert(w.genesis - 1)
	require.ErrorIs(t, err, bus.Conflict)
	for range 2 { // a repeat changes nothing
		back, err := w.revert(w.genesis)
		require.NoError(t, err)
		require.Zero(t, back.StateRoot)
	}

	replaced, err := w.execute(w.genesis+1, w.other)
	require.NoError(t, err)
	require.Equal(t, one.StateRoot, replaced.StateRoot, "the height of a block does not affect accounts")
	accounts, err := read.AllAccountsAt(t.Context(), w.service.db, w.genesis, 1000)
	require.NoError(t, err)
	require.Len(t, accounts, 1)
	require.Equal(t, w.funded, accounts[0].Address)
}

func TestBlocks_InvalidAreRejected(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	w.start()
	layer := net.FirstEffectiveGenesis() + 1
	good := block(layer, atx)
	unpaid, zero, twice, double := block(layer, atx), block(layer, atx), block(layer, atx),
		block(layer, atx, wallets[0].spawn(), wallets[0].spawn())
	unpaid.Rewards, zero.Rewards[0].Weight.Num = nil, 0
	twice.Rewards = append(twice.Rewards, twice.Rewards[0])
	for name, c := range map[string]struct {
		block  wire.Block
		action validation.Action
	}{
		"genesis":      {block(layer-1, atx), validation.Reject},
		"no rewards":   {unpaid, validation.Reject},
		"zero weight":  {zero, validation.Reject},
		"repeated atx": {twice, validation.Reject},
		"repeated tx":  {double, validation.Ignore},
		"unknown atx":  {good, validation.Ignore},
	} {
		require.Equal(t, c.action, w.offerBlock(c.block).Action, name)
	}
	require.Equal(t, validation.Reject, w.sync(wire.HintBlock, wire.Hash32{5}, codec.MustEncode(&good)).Action,
		"another id")
	require.Equal(t, validation.Reject, w.sync(wire.HintBlock, wire.Pad32(good.ID()), []byte{1}).Action, "malformed")
	require.Equal(t, validation.Reject, w.sync(wire.HintTX, wire.Hash32{5}, wallets[0].spawn()).Action,
		"another transaction")
	require.Equal(t, []validation.Missing{{Hint: wire.HintATX, Hash: wire.Hash32(atx)}}, w.offerBlock(good).Missing)
}

func TestRun_RefusesAnotherGenesis(t *testing.T) {
	t.Parallel()
	net, _ := testNet(t, 1)
	w := newWorld(t, net)
	w.start().stop(t)
	db := storetest.Open(t, w.url, "state")
	for expected, change := range map[string]func(*state.Config){
		"genesis id":      func(c *state.Config) { c.Network.Genesis.ExtraData = "other" },
		"accounts differ": func(c *state.Config) { c.Network.Genesis.Accounts = nil },
		"started from":    func(c *state.Config) { c.Network.Restored = 100 },
	} {
		cfg := state.Config{Network: net}
		change(&cfg)
		s, err := state.New(cfg, state.Deps{DB: db, Bus: w.connect(contract.StateService)})
		require.NoError(t, err)
		require.ErrorContains(t, s.Run(t.Context()), expected)
		require.Error(t, s.Ready())
	}
	w.start()
}

func TestRestore_StartsFromACheckpoint(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	before := net
	const restore = 1000
	net.Restored = restore
	db := storetest.Open(t, w.url, "state")
	s, err := state.New(state.Config{Network: net}, state.Deps{DB: db, Bus: w.connect(contract.StateService)})
	require.NoError(t, err)
	require.ErrorContains(t, s.Run(t.Context()), "checkpoint")
	w.start().stop(t)

	template, key := vm.Wallet.Address(), wallets[0].key.PublicKey()
	restored := wire.Account{
		Layer: restore - 1, Address: wallets[0].address, Balance: 1e9, NextNonce: 4,
		TemplateAddress: &template, State: key[:],
	}
	admin := storetest.Open(t, w.url, "")
	require.NoError(t, store.InTx(t.Context(), admin, func(tx pgx.Tx) error {
		require.NoError(t, state.ClearTx(t.Context(), tx, "aside"))
		require.NoError(t, state.BeginTx(t.Context(), tx, &net))
		return state.WriteHistoryTx(t.Context(), tx,
			&state.History{Effects: vm.Effects{Accounts: []wire.Account{restored}}})
	}))
	s, err = state.New(state.Config{Network: before}, state.Deps{DB: db, Bus: w.connect(contract.StateService)})
	require.NoError(t, err)
	require.ErrorContains(t, s.Run(t.Context()), "started from layer 999", "a process without the new configuration")
	w.start(func(c *state.Config) { c.Network = net })
	accounts, err := read.AllAccountsAt(t.Context(), db, read.Latest, 1000)
	require.NoError(t, err)
	require.Equal(t, []wire.Account{restored}, accounts)
	_, err = w.execute(restore, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, validation.Accept, w.gossip(wallets[0].spend(wire.Address{1}, 4, 1)).Action)
}

// One replica serves requests; when it stops another takes over.
func TestStandby_TakesOver(t *testing.T) {
	t.Parallel()
	net, _ := testNet(t, 1)
	w := newWorld(t, net)
	clock := storetest.Clock(t, w.url)
	process := lease.Process{LeaseClock: clock}
	first := w.start(func(cfg *state.Config) { cfg.Process = process })
	layer := net.FirstEffectiveGenesis() + 1
	_, err := w.execute(layer, wire.BlockID{})
	require.NoError(t, err)

	standby, err := state.New(state.Config{Network: net, Process: process}, state.Deps{
		DB: storetest.Open(t, w.url, "state"), Bus: w.connect(contract.StateService),
	})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- standby.Run(ctx) }()
	require.Eventually(t, func() bool { return standby.Ready() == nil }, 10*time.Second, time.Millisecond)
	clock.Elapse(2 * process.TTL())
	require.False(t, standby.Serving())
	first.stop(t)
	clock.Elapse(process.TTL() / 2) // the lease was released, so the standby does not wait for its expiry
	require.Eventually(t, standby.Serving, 10*time.Second, 5*time.Millisecond)
	require.NoError(t, standby.Ready())
	_, err = w.execute(layer+1, wire.BlockID{})
	require.NoError(t, err)
	cancel()
	require.NoError(t, <-ended)
	require.Error(t, standby.Ready())
}

// However late a request is cancelled, the layer is applied entirely or not at all, and a
// retry returns the same root.
func TestExecute_IsAtomicWhenCancelled(t *testing.T) {
	t.Parallel()
	const n = 200
	net, wallets := testNet(t, n)
	w := newWorld(t, net)
	layer := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, net.Epoch(layer)-1, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	var raws [][]byte
	for _, a := range wallets {
		raws = append(raws, a.spawn())
		w.sync(wire.HintTX, hashOf(txID(raws[len(raws)-1])), raws[len(raws)-1])
	}
	made := block(layer, atx, raws...)
	require.Equal(t, validation.Accept, w.offerBlock(made).Action)
	expected, err := w.execute(layer, made.ID())
	require.NoError(t, err)
	require.Equal(t, uint32(n), expected.Executed)
	for budget := 500 * time.Microsecond; budget < 50*time.Millisecond; budget = budget * 5 / 4 {
		_, err := w.revert(layer - 1)
		require.NoError(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), budget)
		_, err = bus.Request(ctx, w.caller, contract.Execute(), contract.ExecuteRequest{Layer: layer, Block: made.ID()})
		cancel()
		require.True(t, err == nil || errors.Is(err, bus.DeadlineExceeded) || errors.Is(err, context.DeadlineExceeded),
			"%v", err)
		versions, err := read.AccountVersions(t.Context(), s.db, layer, layer)
		require.NoError(t, err)
		require.Contains(t, []int{0, n + 1}, len(versions))
		got, err := w.execute(layer, made.ID())
		require.NoError(t, err)
		require.Equal(t, expected, got)
	}
}

// Blocks that are stored concurrently become visible to a follower in the order of seq, and each is
// followed by a notification.
func TestBlockFeed_HasNoLateRows(t *testing.T) {
	t.Parallel()
	net, _ := testNet(t, 1)
	w := newWorld(t, net)
	layer := net.FirstEffectiveGenesis() + 1
	w.addATX(atx, 0, wire.NodeID{9}, wire.Address{23: 9})
	s := w.start()
	const writers, each = 8, 20
	hints := make(chan struct{}, writers*each)
	_, err := bus.Subscribe(t.Context(), w.caller, contract.NewRows(contract.StateService, contract.FeedBlocks),
		bus.Queue{Length: 1024},
		func(context.Context, contract.None) { hints <- struct{}{} })
	require.NoError(t, err)
	var all sync.WaitGroup
	for i := range writers {
		all.Go(func() {
			for j := range each {
				b := block(layer, atx)
				b.TickHeight = uint64(i*each + j)
				w.offerBlock(b)
			}
		})
	}
	var last int64
	seen := 0
	for seen < writers*each {
		select {
		case <-hints:
		case <-time.After(time.Minute):
			t.Fatalf("no notification after %d blocks", seen)
		}
		rows, err := read.BlocksAfter(t.Context(), s.db, last, 1000)
		require.NoError(t, err)
		for _, b := range rows {
			require.Equal(t, last+1, b.Seq, "a lower number appeared later")
			last = b.Seq
			seen++
		}
	}
	all.Wait()
}

func TestNew_ReportsAllProblems(t *testing.T) {
	t.Parallel()
	_, err := state.New(state.Config{}, state.Deps{})
	for _, expected := range []string{"extra data", "layers per epoch", "database", "bus"} {
		require.ErrorContains(t, err, expected)
	}
}

func TestMetrics_AreRegistered(t *testing.T) {
	t.Parallel()
	net, wallets := testNet(t, 1)
	w := newWorld(t, net)
	registry := prometheus.NewRegistry()
	s, err := state.New(state.Config{Network: net}, state.Deps{
		DB: storetest.Open(t, w.url, "state"), Bus: w.connect(contract.StateService), Registry: registry,
	})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	require.Eventually(t, func() bool { return s.Ready() == nil }, 10*time.Second, 5*time.Millisecond)
	w.gossip(wallets[0].spawn())
	w.gossip([]byte{1})
	problems, err := testutil.GatherAndLint(registry)
	require.NoError(t, err)
	for _, p := range problems {
		// Dashboards know go-spacemesh's metrics by the names that it gave them.
		require.True(t, strings.HasPrefix(p.Metric, "spacemesh_"), "%s: %s", p.Metric, p.Text)
	}
	n, err := testutil.GatherAndCount(registry, "smeshery_state_validations_total")
	require.NoError(t, err)
	require.Equal(t, 2, n)
	cancel()
	require.NoError(t, <-ended)
}
