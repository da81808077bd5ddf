package fetching

import (
	"context"
	"hash/maphash"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// fetchWindow is the number of hashes of one call that are fetched at a time.
const fetchWindow = 1024

// Network is the part of gossip.Network that sends requests.
type Network interface {
	Request(ctx context.Context, peer, protocol string, request []byte, read func(response io.Reader) error) error
	Peers() []string
	Ban(peer, rule string)
}

// retryDelay is the pause before peers are asked again whose requests failed.
const retryDelay = time.Second

// maxMemory limits the bytes of objects that are not validated yet. One peer may use a quarter.
const maxMemory = 256 << 20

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
	cfg    settings.Fetch
	deps   Deps
	memory *byteQuota
	disk   *byteQuota
	seed   maphash.Seed // of checksums

	ctx     context.Context //nolint:containedctx // of work that callers share; ends with Run
	stop    context.CancelFunc
	working *actor.Group

	overdue, gossipGaps atomic.Int64 // see Backlog

	// mu guards the fields below, and the shared fields of links and objects. It is never held while waiting.
	mu      sync.Mutex
	links   map[peer.ID]*link
	ranking *peer.Ranking
	objects map[key]*object
	blamed  map[offence]*link
	// transfers has the large sets that are arriving.
	transfers []*transfer
}

// New returns a Fetcher. It does no I/O.
func New(cfg settings.Fetch, deps Deps) *Fetcher {
	f := &Fetcher{
		cfg: cfg, deps: deps, memory: &byteQuota{limit: maxMemory}, seed: maphash.MakeSeed(),
		disk:  &byteQuota{limit: memoryShares * diskShare},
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
		all[i] = like
		all[i].key = key{kind: kind, hash: hash}
	}
	return all
}

// fetch returns the outcomes of objects, which are requested in order, at most fetchWindow at a time. An object that
// was not started has failed.
func (f *Fetcher) fetch(ctx context.Context, all []need) []contract.FetchOutcome {
	f.refreshLinks()
	outcomes := make([]contract.FetchOutcome, len(all))
	objects := make([]*object, 0, len(all))
	for i := range all {
		for len(objects) < min(i+fetchWindow, len(all)) && ctx.Err() == nil {
			objects = append(objects, f.join(&all[len(objects)]))
		}
		if i < len(objects) && objects[i] != nil {
			outcomes[i] = objects[i].await(ctx)
			f.leave(objects[i])
			objects[i] = nil // so that its memory is freed
		}
	}
	return outcomes
}
