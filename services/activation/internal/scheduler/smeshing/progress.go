package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progressStore reads an identity's rows, and writes them while this process holds its lease.
type progressStore struct{ *identity }

// challenge is a row of challenges.
type challenge struct {
	Publish     wire.EpochID
	Sequence    uint64
	Previous    *wire.ATXID
	Positioning wire.ATXID
	// Commitment and Initial are set for an initial ATX only.
	Commitment *wire.ATXID
	Initial    *wire.PostV1
	// Withheld is the previous ATX while that is not published.
	Withheld []byte `json:",omitempty"`
	// Ref and Membership are set once a PoET proof is chosen.
	Ref        *wire.PoetProofRef
	Membership wire.MerkleProofV1
}

// initialPost is a row of initial_posts.
type initialPost struct {
	Post       wire.PostV1
	Challenge  wire.Hash32
	Units      uint32
	Commitment wire.ATXID
	VRFNonce   uint64
}

// registration is a row of registrations.
type registration struct {
	Poet, Round string
	// Key is the public key that the PoET claimed; nil if it is not known.
	Key       []byte
	Challenge wire.Hash32
	End       time.Time
}

// nipost is a row of niposts.
type nipost struct {
	Post          wire.PostV1
	LabelsPerUnit uint64
	Units         uint32
	VRFNonce      uint64
	Coinbase      wire.Address
}

// rows are all rows of an identity.
type rows struct {
	initial       *initialPost
	challenge     *challenge
	registrations []registration
	nipost        *nipost
	// schedule and backedUp are only set by worker.progress. backedUp is an ATX of the backup that the database lacks.
	schedule schedule.State
	backedUp *localATX
}

func (s *progressStore) load(ctx context.Context) (r *rows, err error) {
	r = new(rows)
	if r.initial, err = s.initialPost(ctx); err == nil {
		r.challenge, err = s.challenge(ctx, s.deps.DB)
	}
	if err == nil {
		r.registrations, err = s.registrations(ctx)
	}
	if err == nil {
		r.nipost, err = store.Query[nipost](ctx, s.deps.DB, statement("nipost"), s.id).Into(func(n *nipost) []any {
			return append(postColumns(&n.Post), &n.LabelsPerUnit, &n.Units, &n.VRFNonce, &n.Coinbase)
		}).OrNil()
	}
	return r, err
}

func postColumns(p *wire.PostV1) []any { return []any{&p.Nonce, &p.Indices, &p.Pow} }

func (s *progressStore) initialPost(ctx context.Context) (*initialPost, error) {
	return store.Query[initialPost](ctx, s.deps.DB, statement("initial_post"), s.id).Into(func(p *initialPost) []any {
		return append(postColumns(&p.Post), &p.Challenge, &p.Units, &p.Commitment, &p.VRFNonce)
	}).OrNil()
}

func (s *progressStore) challenge(ctx context.Context, q store.Querier) (*challenge, error) {
	var initial wire.PostV1
	var nodes []byte
	c, err := store.Query[challenge](ctx, q, statement("challenge"), s.id).Into(func(c *challenge) []any {
		return []any{
			&c.Publish, &c.Sequence, &c.Previous, &c.Positioning, &c.Commitment,
			&initial.Nonce, &initial.Indices, &initial.Pow, &c.Ref, &nodes, &c.Membership.LeafIndex, &c.Withheld,
		}
	}).OrNil()
	if c == nil {
		return nil, err
	}
	if c.Previous == nil {
		c.Initial = &initial
	}
	for ; len(nodes) >= 32; nodes = nodes[32:] {
		c.Membership.Nodes = append(c.Membership.Nodes, wire.Hash32(nodes))
	}
	return c, nil
}

func (s *progressStore) registrations(ctx context.Context) (all []registration, err error) {
	var end int64
	rows := store.Query[registration](ctx, s.deps.DB, statement("registrations"), s.id).
		Into(func(r *registration) []any { return []any{&r.Poet, &r.Key, &r.Round, &r.Challenge, &end} })
	err = rows.Each(func(r registration) {
		r.End = time.Unix(0, end)
		all = append(all, r)
	})
	return all, err
}

// tx runs f in a transaction, if the identity's lease still has the worker's term and the identity
// is not retired. The lease's row is locked until the commit, so that the next holder reads what
// f wrote.
func (s *progressStore) tx(ctx context.Context, place string, f func(pgx.Tx) error) error {
	if err := s.step("before " + place); err != nil {
		return err
	}
	err := store.RetryTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		held, err := store.Query[bool](ctx, tx, statement("lock_holder"), s.id, s.lease, s.term).OrZero()
		if !held {
			return cmp.Or(err, errLost)
		}
		return f(tx)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", place, err)
	}
	s.deps.NotifyOutbox()
	return s.step("after " + place)
}

// storeBackoff is for results that could not be stored.
func storeBackoff() actor.Backoff { return actor.Backoff{Initial: time.Second, Max: time.Minute} }

// reset deletes the challenge and the progress for it.
func (w *worker) reset(ctx context.Context) error {
	if err := w.backup.saveChallenge(nil, nil); err != nil {
		return err
	}
	return w.stored.tx(ctx, "reset", func(tx pgx.Tx) error { return w.stored.clear(ctx, tx) })
}

// resetAll deletes the initial PoST proof, too.
func (w *worker) resetAll(ctx context.Context) error {
	if err := w.backup.saveChallenge(nil, nil); err != nil {
		return err
	}
	return w.stored.tx(ctx, "forget", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("delete_initial_post"), w.id); err != nil {
			return err
		}
		return w.stored.clear(ctx, tx)
	})
}

func (s *progressStore) clear(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("clear"), s.id)
}
