package signedhistory

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/address"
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

// History is the past of a fastnet without faults. It is the fetch.Store of a peer that has all of it.
type History struct {
	Params network.Params
	// Last is the last layer with ballots.
	Last wire.LayerID
	// Roots has the state root of each layer.
	Roots map[wire.LayerID]wire.Hash32

	prefix   wire.Hash20
	smeshers []*smesher

	objects map[wire.Hash32][]byte
	atxs    map[wire.EpochID][]wire.ATXID // by the epoch of their publication
	owners  map[wire.ATXID]*smesher
	ballots map[wire.LayerID][]wire.BallotID

	tortoise *tortoise.Tortoise
	executor *executor.Executor
	accounts map[wire.Address]wire.Account
	wallet   signing.WalletKey
}

// New returns a history that has ballots in the given number of epochs, and ends now. It replaces the time of the
// genesis in the parameters, under which any proof of work must be valid for one unit.
func New(params network.Params, epochs, identities int) *History {
	h := &History{
		Params:  params,
		objects: make(map[wire.Hash32][]byte), atxs: make(map[wire.EpochID][]wire.ATXID),
		owners:  make(map[wire.ATXID]*smesher),
		ballots: make(map[wire.LayerID][]wire.BallotID), Roots: make(map[wire.LayerID]wire.Hash32),
		accounts: make(map[wire.Address]wire.Account), wallet: signing.NewWalletKey([32]byte{1}),
	}
	end := wire.EpochID(2 + epochs)
	h.Last = h.Params.FirstLayer(end) - 1
	h.Params.Genesis.Time = time.Now().Add(-time.Duration(h.Last+1) * h.Params.LayerDuration).UTC().
		Truncate(time.Second)
	h.prefix = h.Params.Genesis.ID()
	h.tortoise = tortoise.New(tortoise.ParamsOf(&h.Params, h.Params.EffectiveGenesis()), h)
	h.executor = executor.New(vm.New(vm.ParamsOf(&h.Params), signing.NewVerifier(h.prefix[:])), h.Params.LayersPerEpoch)
	h.accounts[h.payer()] = wire.Account{Address: h.payer(), Balance: funds}
	h.addSmeshers(identities)
	for epoch := wire.EpochID(2); epoch < end; epoch++ {
		h.activate(epoch - 1)
		data := h.beginEpoch(epoch)
		for layer := h.Params.FirstLayer(epoch); layer < h.Params.FirstLayer(epoch+1); layer++ {
			h.addBlock(layer, h.vote(layer, data))
		}
	}
	return h
}

// WithMainnetProofs returns a fastnet whose PoST proofs cost as much to verify as those of mainnet. Its units are so
// small that New can compute them.
func WithMainnetProofs(fastnet network.Params) network.Params {
	mainnet := network.Mainnet().Post
	fastnet.Post.ScryptN = mainnet.ScryptN
	fastnet.Post.K2 = mainnet.K2
	fastnet.Post.K3 = mainnet.K3
	fastnet.Post.LabelsPerUnit = 64
	fastnet.Post.K1 = 48 // so that one of the first nonces has K2 good labels
	return fastnet
}

// must panics on an error, which is a fault of the generator.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// Decided returns the last layer on which enough ballots vote.
func (h *History) Decided() wire.LayerID { return h.Last - wire.LayerID(2*h.Params.LayersPerEpoch) }

// Published returns the ATXs that were published in an epoch.
func (h *History) Published(publish wire.EpochID) []wire.ATXID { return h.atxs[publish] }

// Object returns the bytes of an object, as a peer would send them.
func (h *History) Object(hash wire.Hash32) []byte { return h.objects[hash] }

// CountBallots returns the number of all ballots.
func (h *History) CountBallots() (count int) {
	for _, ids := range h.ballots {
		count += len(ids)
	}
	return count
}

// Accounts returns the setting genesis.accounts.
func (h *History) Accounts() map[string]uint64 {
	return map[string]uint64{address.Text(h.Params.HRP, h.payer()): funds}
}

func (h *History) sign(s *smesher, r signing.Request) wire.EdSignature {
	signature, err := s.key.Sign(h.prefix[:], r)
	must(err)
	return signature
}

// beginEpoch computes the slots of all smeshers, and returns what their first ballots declare.
func (h *History) beginEpoch(epoch wire.EpochID) *wire.EpochData {
	set := slices.SortedFunc(slices.Values(h.atxs[epoch-1]), wire.Compare[wire.ATXID])
	slots, err := proposal.Slots(1, 0, uint64(len(set)), h.Params.LayerAverageSize, h.Params.LayersPerEpoch)
	must(err)
	data := &wire.EpochData{
		ActiveSetHash: wire.HashATXList(set), Beacon: wire.Beacon{1, byte(epoch)}, EligibilityCount: slots,
	}
	h.objects[data.ActiveSetHash] = codec.MustEncode(&wire.EpochActiveSet{Epoch: epoch, Set: set})
	h.tortoise.OnBeacon(epoch, data.Beacon)
	for _, s := range h.smeshers {
		counted, _ := h.ATX(epoch, s.atx)
		must(h.tortoise.OnATX(epoch, counted))
		proofs := make([]wire.VrfSignature, slots)
		for j := range proofs {
			proofs[j] = vrf.Prove(s.seed, proposal.SlotMessage(data.Beacon, epoch, s.nonce, uint32(j)))
		}
		s.slots = proposal.Schedule(proofs, epoch, h.Params.LayersPerEpoch)
		s.reference = wire.BallotID{}
	}
	return data
}

// vote adds the ballots of a layer, and returns their rewards.
func (h *History) vote(layer wire.LayerID, data *wire.EpochData) (rewards []wire.AnyReward) {
	h.tortoise.Tally(layer)
	opinion, err := h.tortoise.EncodeVotes(layer)
	must(err)
	for _, s := range h.smeshers {
		if len(s.slots[layer]) == 0 {
			continue
		}
		b := &wire.Ballot{SmesherID: s.key.NodeID(), Votes: opinion.Votes, EligibilityProofs: s.slots[layer]}
		b.Layer = layer
		b.AtxID = s.atx
		b.OpinionHash = opinion.Hash
		b.RefBallot = s.reference
		if wire.IsZero(s.reference) {
			b.EpochData = data
			s.reference = b.ID()
		}
		b.Signature = h.sign(s, signing.SignBallot{Meta: wire.BallotMetadata{Layer: layer, MsgHash: b.Hash()}})
		must(h.tortoise.OnBallot(new(tortoise.BallotOf(b))))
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
func (h *History) addBlock(layer wire.LayerID, rewards []wire.AnyReward) {
	b := &wire.Block{InnerBlock: wire.InnerBlock{
		LayerIndex: layer, TickHeight: height(h.Params.Epoch(layer) - 1),
		Rewards: rewards, TxIDs: []wire.TransactionID{h.pay()},
	}}
	h.objects[wire.Pad32(b.ID())] = codec.MustEncode(b)
	h.tortoise.OnBlock(wire.Vote{ID: b.ID(), LayerID: layer, Height: b.TickHeight})
	h.tortoise.OnHareOutput(layer, b.ID())
	effects, err := h.executor.Execute(layer-1, layer, b, h)
	must(err)
	if len(effects.Executed) != 1 {
		panic("the transaction of a generated block was not executed")
	}
	for _, a := range effects.Accounts {
		h.accounts[a.Address] = a
	}
	h.Roots[layer] = effects.StateRoot
}

// funds is the balance of the payer at genesis, in smidge.
const funds = 1_000_000_000_000

func (h *History) payer() wire.Address {
	return vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: h.wallet.PublicKey()})
}

// pay adds the next transaction of the payer.
func (h *History) pay() wire.TransactionID {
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
func (h *History) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	return tortoise.ATX{Node: h.owners[id].key.NodeID(), Weight: ticks, Height: height(target)}, true
}

// Heights implements tortoise.ATXIndex.
func (h *History) Heights(target wire.EpochID) []uint64 {
	return slices.Repeat([]uint64{height(target)}, len(h.atxs[target-1]))
}

// Account implements executor.Reader.
func (h *History) Account(a wire.Address) (wire.Account, error) {
	account := h.accounts[a]
	account.Address = a
	return account, nil
}

// Transactions implements executor.Reader.
func (h *History) Transactions(ids []wire.TransactionID) (out []executor.StoredTx, _ error) {
	for _, id := range ids {
		out = append(out, executor.StoredTx{Raw: h.objects[wire.Hash32(id)]})
	}
	return out, nil
}

// Beneficiaries implements executor.Reader.
func (h *History) Beneficiaries(_ wire.EpochID, ids []wire.ATXID) (out []executor.Beneficiary, _ error) {
	for _, id := range ids {
		out = append(out, executor.Beneficiary{
			Known: true, Smesher: h.owners[id].key.NodeID(), Coinbase: h.owners[id].coinbase,
		})
	}
	return out, nil
}
