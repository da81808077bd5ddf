package fetching

import (
	"cmp"
	"context"
	"hash/maphash"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// window is the number of hashes of one call that are fetched at a time.
const window = 1024

// Network is the part of gossip.Network that sends requests.
type Network interface {
	Request(ctx context.Context, peer, protocol string, request []byte, read func(response io.Reader) error) error
	Peers() []string
	Ban(peer, rule string)
}

// Config has limits and times.
type Config struct {
	// Timeout is how long a peer may take for a request, besides the time in its queue and the time for the bytes
	// of the response; 0 is 25 s.
	Timeout time.Duration
	// RetryDelay is the pause before peers are asked again whose requests failed; 0 is 1 s.
	RetryDelay time.Duration
	// Memory limits the bytes of objects that are not validated yet; 0 is 256 MiB. One peer may use a quarter.
	Memory int64
	// Batching is that of defaultBatching if it is the zero value.
	Batching Batching
}

// Batching has the parameters of spec 08 §6.4.
type Batching struct {
	// Size is the number of hashes in a request.
	Size int
	// Collect is the time for which hashes are collected into a request, unless Enough of them wait.
	Collect time.Duration
	Enough  int
	// MaxRetries is the number of further peers that are asked for an object which the first did not deliver.
	// All are asked for a block or a proposal.
	MaxRetries int
}

// defaultBatching has larger requests than spec 08 §6.4, since peers limit the rate of requests,
// not of hashes. It collects for a shorter time: a new node fetches long chains of objects, each of
// which waits for it.
func defaultBatching() Batching {
	return Batching{Size: 32, Collect: 3 * time.Millisecond, Enough: 32, MaxRetries: 15}
}

// Deps has the dependencies of a Fetcher. All are required.
type Deps struct {
	Bus     *bus.Conn
	Log     *slog.Logger
	Network Network
	// Finished is called with the outcome of each object, and how long it took; 0 for a ballot of a chain. It must
	// not block.
	Finished func(wire.Hint, contract.FetchOutcome, time.Duration)
}

// Fetcher fetches objects while Run runs.
type Fetcher struct {
	cfg    Config
	deps   Deps
	memory *memory
	disk   *memory
	seed   maphash.Seed // of checksums

	ctx     context.Context //nolint:containedctx // of work that callers share; ends with Run
	stop    context.CancelFunc
	working *actor.Group

	overdue, missed atomic.Int64 // see Backlog

	// mu guards the fields below, and those of links and objects. It is never held while waiting.
	mu      sync.Mutex
	links   map[peer.ID]*link
	ranking *peer.Ranking
	objects map[key]*object
	blamed  map[offence]*link
	// transfers has the large sets that are arriving.
	transfers []*transfer
}

// New returns a Fetcher. It does no I/O.
func New(cfg Config, deps Deps) *Fetcher {
	cfg.Timeout = cmp.Or(cfg.Timeout, 25*time.Second)
	cfg.RetryDelay = cmp.Or(cfg.RetryDelay, time.Second)
	cfg.Memory = cmp.Or(cfg.Memory, 256<<20)
	cfg.Batching = cmp.Or(cfg.Batching, defaultBatching())
	f := &Fetcher{
		cfg: cfg, deps: deps, memory: &memory{limit: cfg.Memory}, seed: maphash.MakeSeed(),
		disk:  &memory{limit: memoryShares * diskShare},
		links: make(map[peer.ID]*link), ranking: peer.NewRanking(),
		objects: make(map[key]*object), blamed: make(map[offence]*link),
	}
	f.ctx, f.stop = context.WithCancel(context.Background())
	f.working, f.ctx = actor.NewGroup(f.ctx)
	return f
}

// Run returns when ctx has ended, after all goroutines of the Fetcher.
func (f *Fetcher) Run(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-f.ctx.Done(): // after a panic
	}
	f.mu.Lock() // no work starts after this
	f.stop()
	f.mu.Unlock()
	f.working.Join()
	return nil
}

// Fetch returns when each hash has an outcome. Shortly before the deadline of ctx, hashes
// without one have failed, so that the caller learns about the others. The peers of the request have claimed to have
// the objects.
func (f *Fetcher) Fetch(ctx context.Context, kind wire.Hint, r contract.FetchRequest) contract.FetchReply {
	if at, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, at.Add(-time.Until(at)/20))
		defer cancel()
	}
	var holders []peer.ID
	for _, text := range r.Peers {
		if id, err := peer.ParseID(text); err == nil {
			holders = append(holders, id)
		}
	}
	return contract.FetchReply{Outcomes: f.fetch(ctx, needs(kind, r.Hashes, need{holders: holders}))}
}

// needs returns a need like the given one for each hash.
func needs(kind wire.Hint, hashes []wire.Hash32, like need) []need {
	all := make([]need, len(hashes))
	for i, hash := range hashes {
		all[i], all[i].key = like, key{kind: kind, hash: hash}
	}
	return all
}

// fetch returns the outcomes of objects, which are requested in order.
func (f *Fetcher) fetch(ctx context.Context, all []need) []contract.FetchOutcome {
	f.refresh()
	outcomes := make([]contract.FetchOutcome, len(all))
	objects := make([]*object, 0, len(all))
	for i := 0; i < len(all); i++ {
		for len(objects) < min(i+window, len(all)) && ctx.Err() == nil {
			objects = append(objects, f.join(&all[len(objects)]))
		}
		if i < len(objects) && objects[i] != nil {
			outcomes[i] = objects[i].await(ctx)
			f.leave(objects[i])
			objects[i] = nil
		}
	}
	return outcomes
}
