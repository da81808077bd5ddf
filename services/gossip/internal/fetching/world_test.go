package fetching_test

import (
	"context"
	"io"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// store has the objects of a peer.
type store struct {
	blobs        map[wire.Hash32][]byte
	atxs         []wire.ATXID
	malicious    []wire.NodeID
	ballots      []wire.BallotID
	certificates map[wire.BlockID][]byte
	// hangs is an object whose requests are never answered.
	hangs wire.Hash32
}

func (s *store) EpochATXs(wire.EpochID) (fetch.IDs, error)     { return fetch.IDsOf(s.atxs), nil }
func (s *store) MaliciousIDs() (fetch.IDs, error)              { return fetch.IDsOf(s.malicious), nil }
func (s *store) Ballots(wire.LayerID) ([]wire.BallotID, error) { return s.ballots, nil }

func (s *store) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	hashes := make(map[wire.LayerID]wire.Hash32)
	for _, layer := range layers {
		hashes[layer] = wire.Hash32{byte(layer)}
	}
	return hashes, nil
}

func (s *store) Certificates(wire.LayerID) (rows []fetch.CertificateRow, err error) {
	for block := range s.certificates {
		rows = append(rows, fetch.CertificateRow{Block: block, Certified: true, Valid: true})
	}
	return rows, nil
}

func (s *store) Certificate(_ wire.LayerID, block wire.BlockID) ([]byte, error) {
	return s.certificates[block], nil
}

func (s *store) Parts(kind wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, k := range keys {
		if b := s.blobs[k]; offset < len(b) && kind != wire.HintTX {
			parts[k] = fetch.Part{Size: len(b), Data: b[offset:min(len(b), offset+length)]}
		}
	}
	return parts, nil
}

// node is a peer, with the hashes that it was asked for.
type node struct {
	id peer.ID

	mu    sync.Mutex
	asked []wire.Hash32
}

func (n *node) requests() []wire.Hash32 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.asked
}

// owner is the service that stores objects.
type owner struct {
	takes    time.Duration
	bus      *bus.Conn
	mu       sync.Mutex
	stored   map[wire.Hash32]string
	validate func(contract.FetchedObject) validation.Result
}

// submit stores an object, unless it is invalid: its body must be "valid", or what validate
// decides.
func (o *owner) submit(ctx context.Context, f contract.FetchedObject) (validation.Result, error) {
	if f.Reference != "" { // only its first bytes count
		set, err := bus.SubmittedActiveSet(ctx, o.bus, &f)
		f.Body = make([]byte, len("valid"))
		if err == nil {
			_, err = set.ReadAt(f.Body, 0)
		}
		if err != nil {
			return validation.Result{}, err
		}
	}
	<-time.After(o.takes)
	o.mu.Lock()
	defer o.mu.Unlock()
	r := validation.Result{Action: validation.Reject, Rule: "wrong_hash"}
	if o.validate != nil {
		r = o.validate(f)
	} else if string(f.Body) == "valid" {
		r = validation.Result{Action: validation.Accept}
	}
	if r.Action == validation.Accept {
		o.stored[f.Hash] = f.Peer
	}
	return r, nil
}

func (o *owner) has(hash wire.Hash32) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.stored[hash] != ""
}

// importBallots stores the valid ballots of a chain.
func (w *world) importBallots(_ context.Context, c contract.BallotChain) (r contract.StoredBallots, _ error) {
	for _, b := range c.Ballots {
		if string(b.Body) == "valid" {
			r.IDs = append(r.IDs, b.ID)
		}
	}
	w.imported = append(w.imported, r.IDs...)
	return r, nil
}

// world has a Fetcher, one owner of all objects, and peers.
type world struct {
	*fetching.Fetcher
	t        *testing.T
	network  *peertest.Network
	owner    *owner
	imported []wire.BallotID

	mu       sync.Mutex
	outcomes map[contract.FetchOutcome]int
}

// inWorld runs a test in virtual time.
func inWorld(t *testing.T, limit int64, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{
			t: t, network: &peertest.Network{Latency: 10 * time.Millisecond},
			owner: &owner{stored: make(map[wire.Hash32]string)}, outcomes: make(map[contract.FetchOutcome]int),
		}
		memory := bus.NewMemory()
		connect := func(service string) *bus.Conn {
			c, err := memory.Connect(service, bus.Deps{})
			require.NoError(t, err)
			t.Cleanup(c.Close)
			return c
		}
		w.owner.bus = connect(contract.ConsensusService)
		queue := bus.Queue{Length: 64}
		for _, kind := range contract.Hints() {
			endpoint := contract.SyncIn(kind)
			_, err := bus.Serve(t.Context(), connect(endpoint.Owner()), endpoint, queue, w.owner.submit)
			require.NoError(t, err)
		}
		_, err := bus.Serve(t.Context(), connect(contract.ConsensusService), contract.ImportBallots(), queue,
			w.importBallots)
		require.NoError(t, err)
		w.Fetcher = fetching.NewWithMemory(limit, config.Defaults().Fetch.Fetch, fetching.Deps{
			Bus: connect(contract.GossipService), Log: slog.New(slog.DiscardHandler), Network: w.network,
			Finished: w.finished,
		})
		running, ctx := actor.NewGroup(t.Context())
		defer w.network.Wait()
		defer running.Stop()
		running.Go(func() error { return w.Run(ctx) })
		test(t, w)
	})
}

func (w *world) finished(_ wire.Hint, outcome contract.FetchOutcome, _ time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.outcomes[outcome]++
}

// join connects a peer that tells the lie with a name, if that is not empty.
func (w *world) join(n int, s *store, lie string) *node {
	p := &node{id: peertest.ID(n)}
	tell := func(ctx context.Context, e peertest.Exchange, response io.Writer) error {
		if slices.Contains(p.record(e), s.hangs) && !wire.IsZero(s.hangs) {
			return peertest.Named("silent").Tell(ctx, e, response)
		}
		if lie != "" {
			return peertest.Named(lie).Tell(ctx, e, response)
		}
		_, err := response.Write(e.Truth)
		return err
	}
	w.network.Connect(p.id, &peertest.Peer{Store: s, Lie: &peertest.Lie{Tell: tell}})
	return p
}

func (n *node) record(e peertest.Exchange) (hashes []wire.Hash32) {
	var b wire.RequestBatch
	if e.Protocol != fetch.ByHash && e.Protocol != fetch.ActiveSet || codec.Decode(e.Request, &b) != nil {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range b.Requests {
		hashes = append(hashes, m.Hash)
	}
	n.asked = append(n.asked, hashes...)
	return hashes
}

func (w *world) fetchATXs(holders []*node, hashes ...wire.Hash32) []contract.FetchOutcome {
	r := contract.FetchRequest{Hashes: hashes}
	for _, p := range holders {
		r.Peers = append(r.Peers, p.id.String())
	}
	return w.Fetch(w.t.Context(), wire.HintATX, r).Outcomes
}

// requireBanned requires that exactly these peers are banned.
func (w *world) requireBanned(peers ...*node) {
	w.t.Helper()
	var expected []string
	for _, p := range peers {
		expected = append(expected, p.id.String())
	}
	require.ElementsMatch(w.t, expected, slices.Collect(maps.Keys(w.network.Banned())))
}
