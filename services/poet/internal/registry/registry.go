package registry

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// maxBatch is the most registrations of a transaction.
const maxBatch = 1000

// Config configures a front end.
type Config struct {
	Schedule poet.Schedule
	Info     rest.Info
	// Certifier returns the trusted keys; nil if certificates are ignored.
	Certifier func() *rest.TrustedKeys
	// PowDifficulty is the number of leading zero bits.
	PowDifficulty uint32
	// PowChallenge is the challenge before the first proof.
	PowChallenge []byte
	// MaxMembers is the most members of a round. With several front ends it is
	// approximate.
	MaxMembers uint64
	// WithATX returns those of some keys that have an ATX.
	WithATX func(context.Context, []wire.NodeID) map[wire.NodeID]bool
}

// Registry is a front end.
type Registry struct {
	cfg    Config
	db     *store.DB
	now    func() time.Time
	in     chan *entry
	pieces pieces
	// counting is held while the members are counted, which reads millions of rows.
	counting sync.Mutex
	counted  uint32 // the round that members belongs to, plus one

	mu      sync.Mutex
	round   uint32 // the lowest that may be open
	members uint64
	// extraBits is the further work that a newcomer needed for the last batch.
	extraBits uint32
	pow       rest.PowRotation
}

type entry struct {
	poet.Registration
	shown poet.Credentials
	round uint32
	done  chan error
	// left is closed when the client does not wait any more.
	left <-chan struct{}
}

// New returns a front end. Registrations wait until Run is called.
func New(cfg Config, database *store.DB, now func() time.Time) *Registry {
	return &Registry{
		cfg: cfg, db: database, now: now, in: make(chan *entry, 4*maxBatch),
		pow:    rest.PowRotation{Current: poet.PowParams{Challenge: cfg.PowChallenge, Difficulty: cfg.PowDifficulty}},
		pieces: pieces{rounds: make(map[uint32]map[int64][]byte)},
	}
}

// Run writes registrations until ctx ends.
func (r *Registry) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case first := <-r.in:
			r.write(ctx, r.collectBatch(first))
		}
	}
}

// collectBatch adds queued registrations for the same round.
func (r *Registry) collectBatch(first *entry) []*entry {
	batch := []*entry{first}
	for len(batch) < maxBatch {
		select {
		case next := <-r.in:
			if next.round != first.round {
				next.done <- db.ErrClosed // it is validated again for another round
				continue
			}
			batch = append(batch, next)
		default:
			return batch
		}
	}
	return batch
}

// write stores a batch of registrations for one round, and replies to each.
func (r *Registry) write(ctx context.Context, batch []*entry) {
	ctx, cancel := context.WithTimeout(ctx, writeLimit)
	defer cancel()
	// A write that hangs must not delay the retries of its own clients.
	watcher, ctx := actor.NewGroup(ctx)
	defer watcher.Stop()
	watcher.Go(func() error { return awaitLeaving(ctx, batch) })
	round := batch[0].round
	admitted, newcomers := r.admit(ctx, round, batch)
	if len(admitted) == 0 {
		return
	}
	accepted, fresh, err := db.Register(ctx, r.db, round,
		slicesx.Map(admitted, func(e **entry) poet.Registration { return (*e).Registration }), newcomers)
	if errors.Is(err, db.ErrClosed) {
		err = r.openOrMarkClosed(ctx, round)
	}
	if err == nil { // before the replies, or the next request could find room in a full round
		r.mu.Lock()
		r.members += uint64(fresh)
		r.mu.Unlock()
	}
	for i, e := range admitted {
		switch {
		case err != nil:
			e.done <- err
		case !accepted[i]:
			e.done <- &rest.Status{Code: rest.CodeAlreadyExists, Message: "conflicting registration"}
		default:
			e.done <- nil
		}
	}
}

const writeLimit = 20 * time.Second

// awaitLeaving returns an error when no client waits for a batch any more, or nil if ctx ends before.
func awaitLeaving(ctx context.Context, batch []*entry) error {
	for _, e := range batch {
		select {
		case <-ctx.Done():
			return nil
		case <-e.left:
		}
	}
	return context.Canceled
}

// openOrMarkClosed handles a round that accepted nothing: it creates the round if it does not
// exist, or else records that it is closed. It returns db.ErrClosed either way, and the
// requests are validated again.
func (r *Registry) openOrMarkClosed(ctx context.Context, round uint32) error {
	closed, ok, err := db.Closed(ctx, r.db, round)
	if err != nil {
		return err
	}
	if !ok {
		if err := db.Open(ctx, r.db, round); err != nil {
			return err
		}
		return db.ErrClosed
	}
	if closed {
		r.mu.Lock()
		r.round = max(r.round, round+1)
		r.mu.Unlock()
	}
	return db.ErrClosed
}

// Open returns the round that accepts registrations at an instant.
func (r *Registry) Open(now time.Time) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return max(r.round, r.cfg.Schedule.OpenRound(now))
}

// register returns once a registration is stored.
func (r *Registry) register(ctx context.Context, round uint32, reg poet.Registration, shown poet.Credentials) error {
	if err := r.checkCapacity(ctx, round); err != nil {
		return err
	}
	e := &entry{Registration: reg, shown: shown, round: round, done: make(chan error, 1), left: ctx.Done()}
	select {
	case r.in <- e:
	default:
		return &rest.Status{Code: rest.CodeResourceExhausted, Message: "too many registrations are pending"}
	}
	select {
	case err := <-e.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// checkCapacity returns an error if the round is full (spec 03 §8.2 check 6).
func (r *Registry) checkCapacity(ctx context.Context, round uint32) error {
	if err := r.loadMemberCount(ctx, round); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.members+uint64(len(r.in)) >= r.cfg.MaxMembers {
		return &rest.Status{Code: rest.CodeResourceExhausted, Message: "maximum number of round members reached"}
	}
	return nil
}

// loadMemberCount reads the number of a round's members, once.
func (r *Registry) loadMemberCount(ctx context.Context, round uint32) error {
	r.counting.Lock()
	defer r.counting.Unlock()
	if r.counted == round+1 {
		return nil
	}
	n, err := db.Members(ctx, r.db, round)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.members = n
	r.counted = round + 1
	return nil
}

// Members returns the number of registrations of the open round that this process knows.
func (r *Registry) Members() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.members
}

// Refresh reloads the current proof-of-work parameters (spec 03 §8.3).
func (r *Registry) Refresh(ctx context.Context) error {
	roots, err := db.Roots(ctx, r.db)
	if err != nil {
		return fmt.Errorf("proof-of-work parameters: %w", err)
	}
	pow := rest.PowRotation{Current: poet.PowParams{Challenge: r.cfg.PowChallenge, Difficulty: r.cfg.PowDifficulty}}
	for i := len(roots) - 1; i >= 0; i-- {
		pow = pow.After(roots[i])
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pow = pow
	return nil
}

// Handle returns the response to a request. A registration whose round has just closed is tried again for the next
// round.
func (r *Registry) Handle(ctx context.Context, request rest.Request) Response {
	var failed error
	if round, ok := request.ProofRound(); ok {
		var proof Response
		if proof, failed = r.proof(ctx, round); failed == nil && proof.Size > 0 {
			return proof
		}
	}
	var response rest.Response
	trusted := r.cfg.Certifier()
	const maxAttempts = 3
	for range maxAttempts {
		now := r.now()
		round := r.Open(now)
		rounds := &attempt{ctx: ctx, registry: r, round: round, failed: failed}
		r.mu.Lock()
		server := rest.Server{
			Info: r.info(trusted), Schedule: r.cfg.Schedule, Rounds: rounds,
			Gate: rest.Gate{Certifier: trusted, Pow: r.pow},
		}
		r.mu.Unlock()
		response = server.Handle(request, round, now)
		if !rounds.closed {
			break
		}
	}
	return Whole(response)
}

// info returns the description of the server, with the key that its certifier has now.
func (r *Registry) info(trusted *rest.TrustedKeys) rest.Info {
	info := r.cfg.Info
	if info.Certifier != nil && trusted != nil {
		info.Certifier = &rest.CertifierInfo{URL: info.Certifier.URL, Pubkey: trusted.Default}
	}
	return info
}

// attempt is a request's view of the rounds. It implements rest.Rounds.
type attempt struct {
	ctx      context.Context //nolint:containedctx // the interface is a pure package's
	registry *Registry
	round    uint32
	closed   bool
	// failed is why the requested proof could not be read.
	failed error
}

// Register implements rest.Rounds.
func (a *attempt) Register(reg poet.Registration, shown poet.Credentials) error {
	err := a.registry.register(a.ctx, a.round, reg, shown)
	a.closed = errors.Is(err, db.ErrClosed)
	return err
}

// Published implements rest.Rounds, for the proofs that Handle has not found.
func (a *attempt) Published(uint32) (*rest.Proof, bool, error) { return nil, false, a.failed }
