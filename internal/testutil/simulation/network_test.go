package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/layerclock"
	params "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// network is the simulated network.
type network struct {
	clock
	t        testing.TB
	seed     uint64
	rng      *rand.Rand
	params   params.Params
	prefix   []byte // the genesis id
	genesis  wire.LayerID
	calendar layerclock.Clock
	layer    wire.LayerID // the last one that was simulated
	faulty   wire.LayerID // the last one of the last fault
	verifier signing.Verifier
	machine  *vm.Machine
	executor *executor.Executor
	hare4    bool

	links      links
	divided    bool // some nodes are not connected
	nodes      []*node
	identities map[wire.NodeID]*identity
	everyone   []*identity // in the order of their creation
	atxs       map[wire.ATXID]*activation
	wallets    []*wallet
	proofs     recent
	trace      bool
	notes      []note
	// digest is the hash of all messages with their times and recipients.
	digest wire.Hash32
	// failed is the number of hare sessions without a result.
	sessions, failed int
}

// networkParams are those of a small network: an epoch has 8 layers of a minute, and a session of hare
// ends in its layer or the next.
func networkParams() params.Params {
	p := params.Fastnet()
	p.Name, p.Genesis = "simulation", params.Genesis{Time: time.Unix(1_700_000_000, 0).UTC(), ExtraData: "simulation"}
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

func newNetwork(t testing.TB, seed uint64) *network {
	w := &network{
		t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 0)), params: networkParams(),
		identities: make(map[wire.NodeID]*identity), atxs: make(map[wire.ATXID]*activation),
	}
	id := w.params.Genesis.ID()
	w.prefix, w.genesis, w.calendar = id[:], w.params.EffectiveGenesis(), w.params.Clock()
	w.verifier = signing.NewVerifier(w.prefix)
	w.machine = vm.New(vm.ParamsOf(&w.params), w.verifier)
	w.executor = executor.New(w.machine, w.params.LayersPerEpoch)
	w.layer, w.now = w.genesis, w.calendar.Start(w.genesis)
	return w
}

// note is an event of a node, which is formatted only if it is printed.
type note struct {
	at     time.Time
	node   *node
	format string
	args   []any
}

func (w *network) text(n *note) string {
	layer := w.calendar.LayerAt(n.at)
	return fmt.Sprintf("%v+%v %v: %s", layer, n.at.Sub(w.calendar.Start(layer)).Round(time.Millisecond), n.node,
		fmt.Sprintf(n.format, n.args...))
}

// maxNotes is the number of events that are printed with a failure.
const maxNotes = 300

// log records an event of a node.
func (w *network) log(n *node, format string, args ...any) {
	entry := note{w.now, n, format, args}
	if w.trace {
		w.t.Log(w.text(&entry))
		return
	}
	if len(w.notes) == 2*maxNotes {
		w.notes = append(w.notes[:0], w.notes[maxNotes:]...)
	}
	w.notes = append(w.notes, entry)
}

// fail ends the test with all that is needed to repeat it.
func (w *network) fail(n *node, format string, args ...any) {
	w.t.Helper()
	for i := range w.notes {
		w.t.Log(w.text(&w.notes[i]))
	}
	w.explain()
	w.t.Fatalf("seed %d, layer %v, %v: %s\nrepeat with: go test ./internal/testutil/simulation -run TestSimulation "+
		"-first %d -seeds 1 -trace",
		w.seed, w.calendar.LayerAt(w.now), n, fmt.Sprintf(format, args...), w.seed)
}

func (w *network) check(ok bool, n *node, format string, args ...any) {
	if !ok {
		w.t.Helper()
		w.fail(n, format, args...)
	}
}

// count counts the sessions of hare.
func (w *network) count(err error) {
	if w.sessions++; err != nil {
		w.failed++
	}
}

func (w *network) identity(id wire.NodeID) *identity { return w.identities[id] }

// host returns the node of an identity.
func (w *network) host(id wire.NodeID) *node {
	for _, n := range w.nodes {
		for _, i := range n.identities {
			if i.id == id {
				return n
			}
		}
	}
	return nil
}

func (w *network) dishonest(id wire.NodeID) bool { return w.identities[id].faults.to > 0 }

func (w *network) hareParams() hare.Params {
	return hare.Params{
		HareParams: w.params.Hare3, Hare4: w.hare4,
		LayersPerEpoch: w.params.LayersPerEpoch, EffectiveGenesis: w.genesis,
		LayerDuration: w.params.LayerDuration, Zdist: w.params.Tortoise.Zdist,
	}
}

func (w *network) proposalParams() proposal.Params {
	return proposal.Params{
		LayersPerEpoch: w.params.LayersPerEpoch, LayerSize: w.params.LayerAverageSize,
		Hdist: w.params.Tortoise.Hdist, MaxExceptions: w.params.Tortoise.MaxExceptions,
		EffectiveGenesis: w.genesis, GoldenATX: w.params.Genesis.GoldenATX(), Verifier: w.verifier,
	}
}

func (w *network) certifierParams() block.CertifierParams {
	zdist := w.params.Tortoise.Zdist
	return block.CertifierParams{
		EffectiveGenesis: w.genesis, Threshold: int(w.params.Certificate.CommitteeSize)/2 + 1,
		LayerBuffer: zdist, LayersToKeep: 2 * zdist,
	}
}

func (w *network) certifierSeat(m *wire.CertifyMessage) eligibility.Seat {
	return eligibility.Seat{
		Layer: m.LayerID, Round: block.Round, Committee: int(w.params.Certificate.CommitteeSize),
		Node: m.SmesherID, Proof: m.Proof,
	}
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
func (w *network) spend() {
	n, from, to := w.nodes[w.rng.IntN(len(w.nodes))], w.wallets[w.rng.IntN(len(w.wallets))],
		w.wallets[w.rng.IntN(len(w.wallets))]
	if !n.online() {
		return
	}
	unsigned := vm.Spend(from.account.Address, vm.SpendArgs{To: to.account.Address, Amount: 1 + w.rng.Uint64N(1000)},
		vm.Payload{Nonce: from.nonce, GasPrice: 1})
	from.nonce++
	signature := from.key.SignTransaction(w.prefix, unsigned)
	raw := slices.Concat(unsigned, signature[:])
	n.storeTx(raw)
	w.publish(n, newMessage(topicTransaction, raw))
}
