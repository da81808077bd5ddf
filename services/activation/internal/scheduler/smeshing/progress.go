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

const selectChallenge = `SELECT publish_epoch, sequence, previous, positioning, commitment, nonce, indices, pow,
	poet_ref, member_nodes, member_index, withheld FROM challenges WHERE node_id = $1`

func (w *worker) load(ctx context.Context) (*rows, error) {
	r := new(rows)
	b := new(pgx.Batch)
	b.Queue(`SELECT nonce, indices, pow, challenge, units, commitment, vrf_nonce FROM initial_posts WHERE node_id = $1`,
		w.id[:]).QueryRow(optionalRow(&r.initial, scanInitial))
	b.Queue(selectChallenge, w.id[:]).QueryRow(optionalRow(&r.challenge, scanChallenge))
	b.Queue(`SELECT poet, poet_key, round, challenge, round_end FROM registrations WHERE node_id = $1 ORDER BY poet`,
		w.id[:]).Query(func(rows pgx.Rows) error {
		var err error
		r.registrations, err = pgx.CollectRows(rows, scanRegistration)
		return err
	})
	b.Queue(`SELECT nonce, indices, pow, labels_per_unit, units, vrf_nonce, coinbase FROM niposts WHERE node_id = $1`,
		w.id[:]).QueryRow(optionalRow(&r.nipost, scanNipost))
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
	var nonce, pow, units, vrf int64
	var challenge, commitment []byte
	if err := row.Scan(&nonce, &p.Post.Indices, &pow, &challenge, &units, &commitment, &vrf); err != nil {
		return err
	}
	p.Post.Nonce, p.Post.Pow, p.Units, p.VRFNonce = uint32(nonce), uint64(pow), uint32(units), uint64(vrf)
	p.Challenge, p.Commitment = wire.Hash32(challenge), wire.ATXID(commitment)
	return nil
}

func scanChallenge(row pgx.Row, c *challenge) error {
	var publish, sequence int64
	var previous, positioning, commitment, indices, ref, nodes []byte
	var nonce, pow, index *int64
	err := row.Scan(&publish, &sequence, &previous, &positioning, &commitment, &nonce, &indices, &pow, &ref,
		&nodes, &index, &c.Withheld)
	if err != nil {
		return err
	}
	c.Publish, c.Sequence, c.Positioning = wire.EpochID(publish), uint64(sequence), wire.ATXID(positioning)
	c.Previous, c.Commitment = id32[wire.ATXID](previous), id32[wire.ATXID](commitment)
	if nonce != nil && pow != nil {
		c.Initial = &wire.PostV1{Nonce: uint32(*nonce), Indices: indices, Pow: uint64(*pow)}
	}
	if c.Ref = id32[wire.PoetProofRef](ref); c.Ref != nil {
		c.Membership.LeafIndex = uint64(*index)
		for ; len(nodes) >= 32; nodes = nodes[32:] {
			c.Membership.Nodes = append(c.Membership.Nodes, wire.Hash32(nodes[:32]))
		}
	}
	return nil
}

func id32[T ~[32]byte](b []byte) *T {
	if b == nil {
		return nil
	}
	id := T([32]byte(b))
	return &id
}

func scanRegistration(row pgx.CollectableRow) (r registration, err error) {
	var challenge []byte
	var end int64
	if err = row.Scan(&r.Poet, &r.Key, &r.Round, &challenge, &end); err == nil {
		r.Challenge, r.End = wire.Hash32(challenge), time.Unix(0, end)
	}
	return r, err
}

func scanNipost(row pgx.Row, n *nipost) error {
	var nonce, pow, labels, units, vrf int64
	var coinbase []byte
	if err := row.Scan(&nonce, &n.Post.Indices, &pow, &labels, &units, &vrf, &coinbase); err != nil {
		return err
	}
	n.Post.Nonce, n.Post.Pow, n.LabelsPerUnit = uint32(nonce), uint64(pow), uint64(labels)
	n.Units, n.VRFNonce, n.Coinbase = uint32(units), uint64(vrf), wire.Address(coinbase)
	return nil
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
	rows, _ := tx.Query(ctx, statement("lock_holders"),
		store.Column(workers, func(w **worker) []byte { return (*w).id[:] }),
		store.Column(workers, func(w **worker) string { return (*w).lease }),
		store.Column(workers, func(w **worker) int64 { return int64((*w).term) }))
	held := make([]bool, len(workers))
	var at int64
	_, err := pgx.ForEachRow(rows, []any{&at}, func() error { held[at-1] = true; return nil })
	return held, err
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
		if _, err := tx.Exec(ctx, `DELETE FROM initial_posts WHERE node_id = $1`, w.id[:]); err != nil {
			return err
		}
		return w.clear(ctx, tx)
	})
}

func (w *worker) clear(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx,
		`WITH r AS (DELETE FROM registrations WHERE node_id = $1), n AS (DELETE FROM niposts WHERE node_id = $1)
		DELETE FROM challenges WHERE node_id = $1`, w.id[:])
	return err
}
