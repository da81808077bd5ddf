package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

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

func (w *worker) load(ctx context.Context) (*rows, error) {
	r := new(rows)
	b := new(pgx.Batch)
	b.Queue(statement("initial_post"), w.id).QueryRow(optionalRow(&r.initial, scanInitial))
	b.Queue(statement("challenge"), w.id).QueryRow(optionalRow(&r.challenge, scanChallenge))
	b.Queue(statement("registrations"), w.id).Query(func(rows pgx.Rows) error {
		var err error
		r.registrations, err = pgx.CollectRows(rows, scanRegistration)
		return err
	})
	b.Queue(statement("nipost"), w.id).QueryRow(optionalRow(&r.nipost, scanNipost))
	if err := w.deps.DB.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("load progress of identity: %w", err)
	}
	return r, nil
}

// optionalRow scans a row if there is one, and otherwise leaves nil.
func optionalRow[T any](into **T, scan func(pgx.Row, *T) error) func(pgx.Row) error {
	return func(row pgx.Row) error {
		v := new(T)
		err := scan(row, v)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		*into = v
		return err
	}
}

func scanInitial(row pgx.Row, p *initialPost) error {
	return row.Scan(&p.Post.Nonce, &p.Post.Indices, &p.Post.Pow, &p.Challenge, &p.Units, &p.Commitment, &p.VRFNonce)
}

func scanChallenge(row pgx.Row, c *challenge) error {
	var indices, nodes []byte
	var nonce *uint32
	var pow *uint64
	err := row.Scan(&c.Publish, &c.Sequence, &c.Previous, &c.Positioning, &c.Commitment, &nonce, &indices, &pow, &c.Ref,
		&nodes, &c.Membership.LeafIndex, &c.Withheld)
	if nonce != nil && pow != nil {
		c.Initial = &wire.PostV1{Nonce: *nonce, Indices: indices, Pow: *pow}
	}
	for ; len(nodes) >= 32; nodes = nodes[32:] {
		c.Membership.Nodes = append(c.Membership.Nodes, wire.Hash32(nodes))
	}
	return err
}

func scanRegistration(row pgx.CollectableRow) (r registration, err error) {
	var end int64
	err = row.Scan(&r.Poet, &r.Key, &r.Round, &r.Challenge, &end)
	r.End = time.Unix(0, end)
	return r, err
}

func scanNipost(row pgx.Row, n *nipost) error {
	return row.Scan(&n.Post.Nonce, &n.Post.Indices, &n.Post.Pow, &n.LabelsPerUnit, &n.Units, &n.VRFNonce, &n.Coinbase)
}

// tx runs f in a transaction, if the identity's lease still has the worker's term and the identity
// is not retired. The lease's row is locked until the commit, so that the next holder reads what
// f wrote.
func (w *worker) tx(ctx context.Context, place string, f func(pgx.Tx) error) error {
	if err := w.step("before " + place); err != nil {
		return err
	}
	err := store.RetryTx(ctx, w.deps.DB, func(tx pgx.Tx) error {
		held, err := lockHolders(ctx, tx, w)
		if err != nil {
			return err
		}
		if !held[0] {
			return errLost
		}
		return f(tx)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", place, err)
	}
	w.deps.NotifyOutbox()
	return w.step("after " + place)
}

// lockHolders reports for each worker whether it may write, and locks the leases of those that may.
func lockHolders(ctx context.Context, tx pgx.Tx, workers ...*worker) ([]bool, error) {
	held := make([]bool, len(workers))
	rows := store.Query[int](ctx, tx, statement("lock_holders"),
		store.Column(workers, func(w **worker) []byte { return (*w).id[:] }),
		store.Column(workers, func(w **worker) string { return (*w).lease }),
		store.Column(workers, func(w **worker) int64 { return int64((*w).term) }))
	return held, rows.Each(func(at int) { held[at-1] = true })
}

// storeBackoff is for results that could not be stored.
func storeBackoff() actor.Backoff { return actor.Backoff{Initial: time.Second, Max: time.Minute} }

// reset deletes the challenge and the progress for it.
func (w *worker) reset(ctx context.Context) error {
	if err := w.backUpChallenge(nil, nil); err != nil {
		return err
	}
	return w.tx(ctx, "reset", func(tx pgx.Tx) error { return w.clear(ctx, tx) })
}

// resetAll deletes the initial PoST proof, too.
func (w *worker) resetAll(ctx context.Context) error {
	if err := w.backUpChallenge(nil, nil); err != nil {
		return err
	}
	return w.tx(ctx, "forget", func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("delete_initial_post"), w.id); err != nil {
			return err
		}
		return w.clear(ctx, tx)
	})
}

func (w *worker) clear(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("clear"), w.id)
}
