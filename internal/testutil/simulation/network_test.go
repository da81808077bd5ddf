package simulation

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/layerclock"
	params "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// network is the simulated network. It lives in a synctest bubble.
type network struct {
	t        *testing.T
	seed     uint64
	rng      *rand.Rand // generates the network and its faults, and nothing else
	params   params.Params
	prefix   []byte // the genesis id
	genesis  wire.LayerID
	calendar layerclock.Clock
	verifier signing.Verifier
	machine  *vm.Machine
	executor *executor.Executor
	links    links
	// standalone: there is one node, which knows that.
	standalone bool
	// launched: the PoETs and the bootstrap servers fail with their nodes.
	launched bool

	goroutines sync.WaitGroup
	valid      recent
	book       notebook

	// mu guards what follows, the nodes, and their tables of activation and state. It is not held across
	// a wait or a call of a service. The scenario reads without it while all other goroutines wait.
	mu         sync.Mutex
	layer      wire.LayerID                               // the last one that was simulated
	proposals  map[wire.CompactProposalID]wire.ProposalID // that were published
	faulty     wire.LayerID                               // the last one of the last fault
	divided    bool                                       // some nodes are not connected
	nodes      []*node
	identities map[wire.NodeID]*identity
	everyone   []*identity                 // in the order of their creation
	blobs      map[wire.Hash32]*activation // by the hash of their bytes
	wallets    []*wallet
	published  map[origin]int
	liar       *liar // nil while no peer lies
	bans       int   // of liars
	// final has the block of each layer after the genesis that is final. None is added while unhealed is set.
	final    []wire.BlockID
	unhealed bool
	// beyondLimits: a partition has lasted for about the whole window, so that nodes may reject each other.
	beyondLimits bool
	// story has the faults that were generated.
	story []string
}

// lock returns what unlocks the network.
func (w *network) lock() func() {
	w.mu.Lock()
	return w.mu.Unlock
}

// networkParams describe a small network: an epoch has 8 layers of a minute, and a session of hare
// ends in its layer or the next.
func networkParams() params.Params {
	p := params.Fastnet()
	p.Name, p.Genesis = "simulation", params.Genesis{ExtraData: "simulation"}
	p.LayerDuration, p.LayersPerEpoch, p.LayerAverageSize = time.Minute, 8, 10
	p.ATXGradeDelay = 5 * time.Second
	p.Tortoise.WindowSize = 40
	p.Hare3.Committee, p.Hare3.Leaders, p.Hare3.IterationsLimit = 200, 10, 4
	p.Hare3.PreroundDelay, p.Hare3.RoundDuration = 10*time.Second, 3*time.Second
	p.Certificate.CommitteeSize = 200
	p.Beacon.GracePeriod, p.Beacon.ProposalDuration = 10*time.Second, 20*time.Second
	p.Beacon.FirstVotingRoundDuration, p.Beacon.VotingRoundDuration, p.Beacon.WeakCoinRoundDuration =
		30*time.Second, 20*time.Second, 20*time.Second
	return p
}

// inNetwork runs a test with an empty network whose last layer without ballots has just begun.
func inNetwork(t *testing.T, seed uint64, p params.Params, test func(*network)) {
	synctest.Test(t, func(t *testing.T) {
		w := &network{
			t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 0)), params: p, genesis: p.EffectiveGenesis(),
			identities: make(map[wire.NodeID]*identity), blobs: make(map[wire.Hash32]*activation),
			published: make(map[origin]int), proposals: make(map[wire.CompactProposalID]wire.ProposalID),
		}
		w.params.Genesis.Time = time.Now().Add(-time.Duration(w.genesis) * p.LayerDuration).UTC()
		id := w.params.Genesis.ID()
		w.prefix, w.layer, w.calendar = id[:], w.genesis, w.params.Clock()
		w.verifier = signing.NewVerifier(w.prefix)
		w.machine = vm.New(vm.ParamsOf(&w.params), w.verifier)
		w.executor = executor.New(w.machine, w.params.LayersPerEpoch)
		t.Cleanup(w.goroutines.Wait)
		test(w)
	})
}

// at runs a step at a moment, with the network's lock held.
func (w *network) at(moment time.Time, step func()) {
	time.AfterFunc(time.Until(moment), func() {
		defer w.lock()()
		if w.t.Context().Err() == nil {
			step()
		}
	})
}

// do runs a step at once, and returns when all goroutines wait.
func (w *network) do(step func()) {
	unlock := w.lock()
	step()
	unlock()
	synctest.Wait()
}

// run runs the network up to a moment.
func (w *network) run(until time.Time) {
	time.Sleep(time.Until(until))
	synctest.Wait()
	w.report()
}

// wallet is an account that sends coins.
type wallet struct {
	key     signing.WalletKey
	account wire.Account
	nonce   uint64
}

func newWallet(number byte) *wallet {
	key := signing.NewWalletKey([32]byte{number})
	public, template := key.PublicKey(), vm.Wallet.Address()
	return &wallet{key: key, nonce: 1, account: wire.Account{
		Address: vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: public}), Balance: 1e12, NextNonce: 1,
		TemplateAddress: &template, State: public[:],
	}}
}

// spend publishes a transaction between two random wallets from a random node.
func (w *network) spend(rng *rand.Rand) {
	p := w.nodes[rng.IntN(len(w.nodes))].running
	from, to := w.wallets[rng.IntN(len(w.wallets))], w.wallets[rng.IntN(len(w.wallets))]
	if p == nil {
		return
	}
	unsigned := vm.Spend(from.account.Address, vm.SpendArgs{To: to.account.Address, Amount: 1 + rng.Uint64N(1000)},
		vm.Payload{Nonce: from.nonce, GasPrice: 1})
	from.nonce++
	signature := from.key.SignTransaction(w.prefix, unsigned)
	raw := slices.Concat(unsigned, signature[:])
	_, _ = p.acceptTx(raw, wire.NewRawTx(raw).ID)
	p.publish(contract.TopicTransaction, raw)
}
