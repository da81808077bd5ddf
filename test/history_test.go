package test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// history is the past of a fastnet without faults, computed in seconds instead of hours. All its
// signatures and proofs are valid. Each layer has a block with a transaction; there are no certificates.
type history struct {
	t        *testing.T
	params   network.Params
	prefix   wire.Hash20
	smeshers []*smesher
	// last is the last layer with ballots.
	last wire.LayerID

	objects map[wire.Hash32][]byte
	atxs    map[wire.EpochID][]wire.ATXID // by the epoch of their publication
	owners  map[wire.ATXID]*smesher
	ballots map[wire.LayerID][]wire.BallotID
	roots   map[wire.LayerID]wire.Hash32

	tortoise *tortoise.Tortoise
	executor *executor.Executor
	accounts map[wire.Address]wire.Account
	wallet   signing.WalletKey
}

// newHistory returns a history that has ballots in the given number of epochs, and ends now.
func newHistory(t *testing.T, epochs, identities int) *history {
	t.Helper()
	h := &history{
		t: t, params: network.Fastnet(),
		objects: make(map[wire.Hash32][]byte), atxs: make(map[wire.EpochID][]wire.ATXID),
		owners:  make(map[wire.ATXID]*smesher),
		ballots: make(map[wire.LayerID][]wire.BallotID), roots: make(map[wire.LayerID]wire.Hash32),
		accounts: make(map[wire.Address]wire.Account), wallet: signing.NewWalletKey([32]byte{1}),
	}
	end := wire.EpochID(2 + epochs)
	h.last = h.params.FirstLayer(end) - 1
	h.params.Genesis.Time = time.Now().Add(-time.Duration(h.last+1) * h.params.LayerDuration).UTC().
		Truncate(time.Second)
	h.prefix = h.params.Genesis.ID()
	h.tortoise = tortoise.New(tortoise.ParamsOf(&h.params, h.params.EffectiveGenesis()), h)
	h.executor = executor.New(vm.New(vm.ParamsOf(&h.params), signing.NewVerifier(h.prefix[:])), h.params.LayersPerEpoch)
	h.accounts[h.payer()] = wire.Account{Address: h.payer(), Balance: historyFunds}
	for i := range identities {
		h.smeshers = append(h.smeshers, h.newSmesher(i))
	}
	for epoch := wire.EpochID(2); epoch < end; epoch++ {
		h.activate(epoch - 1)
		data := h.beginEpoch(epoch)
		for layer := h.params.FirstLayer(epoch); layer < h.params.FirstLayer(epoch+1); layer++ {
			h.addBlock(layer, h.vote(layer, data))
		}
	}
	return h
}

func (h *history) sign(s *smesher, r signing.Request) wire.EdSignature {
	signature, err := s.key.Sign(h.prefix[:], r)
	require.NoError(h.t, err)
	return signature
}

// beginEpoch computes the slots of all smeshers, and returns what their first ballots declare.
func (h *history) beginEpoch(epoch wire.EpochID) *wire.EpochData {
	set := slices.SortedFunc(slices.Values(h.atxs[epoch-1]), wire.Compare[wire.ATXID])
	slots, err := proposal.Slots(1, 0, uint64(len(set)), h.params.LayerAverageSize, h.params.LayersPerEpoch)
	require.NoError(h.t, err)
	data := &wire.EpochData{
		ActiveSetHash: wire.HashATXList(set), Beacon: wire.Beacon{1, byte(epoch)}, EligibilityCount: slots,
	}
	h.objects[data.ActiveSetHash] = codec.MustEncode(&wire.EpochActiveSet{Epoch: epoch, Set: set})
	h.tortoise.OnBeacon(epoch, data.Beacon)
	for _, s := range h.smeshers {
		counted, _ := h.ATX(epoch, s.atx)
		require.NoError(h.t, h.tortoise.OnATX(epoch, counted))
		proofs := make([]wire.VrfSignature, slots)
		for j := range proofs {
			proofs[j] = vrf.Prove(s.seed, proposal.SlotMessage(data.Beacon, epoch, s.nonce, uint32(j)))
		}
		s.slots, s.reference = proposal.Schedule(proofs, epoch, h.params.LayersPerEpoch), wire.BallotID{}
	}
	return data
}

// vote adds the ballots of a layer, and returns their rewards.
func (h *history) vote(layer wire.LayerID, data *wire.EpochData) (rewards []wire.AnyReward) {
	h.tortoise.Tally(layer)
	opinion, err := h.tortoise.EncodeVotes(layer)
	require.NoError(h.t, err)
	for _, s := range h.smeshers {
		if len(s.slots[layer]) == 0 {
			continue
		}
		b := &wire.Ballot{SmesherID: s.key.NodeID(), Votes: opinion.Votes, EligibilityProofs: s.slots[layer]}
		b.Layer, b.AtxID, b.OpinionHash, b.RefBallot = layer, s.atx, opinion.Hash, s.reference
		if wire.IsZero(s.reference) {
			b.EpochData = data
			s.reference = b.ID()
		}
		b.Signature = h.sign(s, signing.SignBallot{Meta: wire.BallotMetadata{Layer: layer, MsgHash: b.Hash()}})
		require.NoError(h.t, h.tortoise.OnBallot(new(tortoise.BallotOf(b))))
		h.objects[wire.Pad32(b.ID())] = codec.MustEncode(b)
		h.ballots[layer] = append(h.ballots[layer], b.ID())
		rewards = append(rewards, wire.AnyReward{
			AtxID: s.atx, Weight: wire.RatNum{Num: uint64(len(b.EligibilityProofs)), Denom: 1},
		})
	}
	slices.SortFunc(rewards, func(a, b wire.AnyReward) int { return wire.Compare(a.AtxID, b.AtxID) })
	return rewards
}

// addBlock adds and executes the block of a layer.
func (h *history) addBlock(layer wire.LayerID, rewards []wire.AnyReward) {
	b := &wire.Block{InnerBlock: wire.InnerBlock{
		LayerIndex: layer, TickHeight: historyHeight(h.params.Epoch(layer) - 1),
		Rewards: rewards, TxIDs: []wire.TransactionID{h.pay()},
	}}
	h.objects[wire.Pad32(b.ID())] = codec.MustEncode(b)
	h.tortoise.OnBlock(wire.Vote{ID: b.ID(), LayerID: layer, Height: b.TickHeight})
	h.tortoise.OnHareOutput(layer, b.ID())
	effects, err := h.executor.Execute(layer-1, layer, b, h)
	require.NoError(h.t, err)
	require.Len(h.t, effects.Executed, 1)
	for _, a := range effects.Accounts {
		h.accounts[a.Address] = a
	}
	h.roots[layer] = effects.StateRoot
}

// historyFunds is the balance of the payer at genesis, in smidge.
const historyFunds = 1_000_000_000_000

func (h *history) payer() wire.Address {
	return vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: h.wallet.PublicKey()})
}

// pay adds the next transaction of the payer.
func (h *history) pay() wire.TransactionID {
	payload := vm.Payload{Nonce: h.accounts[h.payer()].NextNonce, GasPrice: 1}
	unsigned := vm.Spend(h.payer(), vm.SpendArgs{To: h.smeshers[0].coinbase, Amount: 1}, payload)
	if payload.Nonce == 0 {
		unsigned = vm.SelfSpawn(vm.Wallet, &vm.WalletArgs{PublicKey: h.wallet.PublicKey()}, payload)
	}
	signature := h.wallet.SignTransaction(h.prefix[:], unsigned)
	tx := wire.NewRawTx(slices.Concat(unsigned, signature[:]))
	h.objects[wire.Hash32(tx.ID)] = tx.Raw
	return tx.ID
}

// ATX implements tortoise.ATXIndex.
func (h *history) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	return tortoise.ATX{Node: h.owners[id].key.NodeID(), Weight: historyTicks, Height: historyHeight(target)}, true
}

// Heights implements tortoise.ATXIndex.
func (h *history) Heights(target wire.EpochID) []uint64 {
	return slices.Repeat([]uint64{historyHeight(target)}, len(h.atxs[target-1]))
}

// Account implements executor.Reader.
func (h *history) Account(a wire.Address) (wire.Account, error) {
	account := h.accounts[a]
	account.Address = a
	return account, nil
}

// Transactions implements executor.Reader.
func (h *history) Transactions(ids []wire.TransactionID) (out []executor.StoredTx, _ error) {
	for _, id := range ids {
		out = append(out, executor.StoredTx{Raw: h.objects[wire.Hash32(id)]})
	}
	return out, nil
}

// Beneficiaries implements executor.Reader.
func (h *history) Beneficiaries(_ wire.EpochID, ids []wire.ATXID) (out []executor.Beneficiary, _ error) {
	for _, id := range ids {
		out = append(out, executor.Beneficiary{
			Known: true, Smesher: h.owners[id].key.NodeID(), Coinbase: h.owners[id].coinbase,
		})
	}
	return out, nil
}
