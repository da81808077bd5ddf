package smeshing

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progressStore reads an identity's progress in the database, and writes it while this process holds the lease.
type progressStore struct{ *identity }

// fencedTx runs write in a transaction, if the identity's lease still has the worker's term and the identity is not
// retired. The lease's row is locked until the commit, so that the next holder reads what was written. The name is for
// errors and failpoints.
func (s *progressStore) fencedTx(ctx context.Context, name string, write func(pgx.Tx) error) error {
	if err := s.failpoint("before " + name); err != nil {
		return err
	}
	err := store.RetryTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		held, err := store.Query[bool](ctx, tx, statement("lock_holder"), s.id, s.lease, s.term).OrZero()
		if err != nil {
			return err
		}
		if !held {
			return errLeaseLost
		}
		return write(tx)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	s.deps.NotifyOutbox()
	return s.failpoint("after " + name)
}

// load returns the progress as the database has it, without regard to the backup.
func (s *progressStore) load(ctx context.Context) (*progress, error) {
	var loaded progress
	var err error
	if loaded.initialPost, err = s.initialPost(ctx); err != nil {
		return nil, err
	}
	if loaded.challenge, err = s.challenge(ctx, s.deps.DB); err != nil {
		return nil, err
	}
	if loaded.registrations, err = s.registrations(ctx); err != nil {
		return nil, err
	}
	if loaded.nipost, err = s.nipost(ctx); err != nil {
		return nil, err
	}
	return &loaded, nil
}

// initialPost returns the stored initial PoST proof, or nil.
func (s *progressStore) initialPost(ctx context.Context) (*initialPost, error) {
	query := store.Query[initialPost](ctx, s.deps.DB, statement("initial_post"), s.id)
	return query.IntoNamed(func(p *initialPost) store.Columns {
		return store.Columns{
			"nonce":      &p.Post.Nonce,
			"indices":    &p.Post.Indices,
			"pow":        &p.Post.Pow,
			"challenge":  &p.Challenge,
			"units":      &p.Units,
			"commitment": &p.Commitment,
			"vrf_nonce":  &p.VRFNonce,
		}
	}).OrNil()
}

// insertInitialPost stores an initial PoST proof, unless the identity has one.
func (s *progressStore) insertInitialPost(ctx context.Context, tx pgx.Tx, p *initialPost) error {
	return store.Exec(ctx, tx, statement("insert_initial_post"), pgx.StrictNamedArgs{
		"node_id":    s.id,
		"nonce":      p.Post.Nonce,
		"indices":    p.Post.Indices,
		"pow":        p.Post.Pow,
		"challenge":  p.Challenge,
		"units":      p.Units,
		"commitment": p.Commitment,
		"vrf_nonce":  p.VRFNonce,
	})
}

// challenge returns the stored challenge, or nil.
func (s *progressStore) challenge(ctx context.Context, q store.Querier) (*challenge, error) {
	var initial wire.PostV1
	var memberNodes []byte
	query := store.Query[challenge](ctx, q, statement("challenge"), s.id)
	stored, err := query.IntoNamed(func(c *challenge) store.Columns {
		return store.Columns{
			"publish_epoch": &c.Publish,
			"sequence":      &c.Sequence,
			"previous":      &c.Previous,
			"positioning":   &c.Positioning,
			"commitment":    &c.Commitment,
			"nonce":         &initial.Nonce,
			"indices":       &initial.Indices,
			"pow":           &initial.Pow,
			"poet_ref":      &c.Ref,
			"member_nodes":  &memberNodes,
			"member_index":  &c.Membership.LeafIndex,
			"withheld":      &c.Withheld,
		}
	}).OrNil()
	if err != nil || stored == nil {
		return nil, err
	}
	if stored.Previous == nil {
		stored.Initial = &initial
	}
	stored.Membership.Nodes = splitHashes(memberNodes)
	return stored, nil
}

// insertChallenge stores a challenge, unless the identity has one.
func (s *progressStore) insertChallenge(ctx context.Context, tx pgx.Tx, c *challenge) error {
	// The columns of the initial PoST proof are all NULL, or none is.
	var nonce, pow *int64
	var indices []byte
	if c.Initial != nil {
		nonce = new(int64(c.Initial.Nonce))
		pow = new(int64(c.Initial.Pow))
		indices = append([]byte{}, c.Initial.Indices...)
	}
	return store.Exec(ctx, tx, statement("insert_challenge"), pgx.StrictNamedArgs{
		"node_id":       s.id,
		"publish_epoch": c.Publish,
		"sequence":      c.Sequence,
		"previous":      c.Previous,
		"positioning":   c.Positioning,
		"commitment":    c.Commitment,
		"nonce":         nonce,
		"indices":       indices,
		"pow":           pow,
		"withheld":      c.Withheld,
	})
}

// deleteChallenge deletes the challenge, its registrations and its PoST proof.
func (s *progressStore) deleteChallenge(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("delete_challenge"), s.id)
}

// registrations returns the stored registrations, ordered by the addresses of their PoETs.
func (s *progressStore) registrations(ctx context.Context) ([]registration, error) {
	type row struct {
		Poet      string
		PoetKey   []byte
		Round     string
		Challenge wire.Hash32
		RoundEnd  int64
	}
	var all []registration
	err := store.Query[row](ctx, s.deps.DB, statement("registrations"), s.id).Each(func(r row) {
		all = append(all, registration{
			Poet: r.Poet, Key: r.PoetKey, Round: r.Round, Challenge: r.Challenge, End: time.Unix(0, r.RoundEnd),
		})
	})
	return all, err
}

// nipost returns the stored PoST proof for the challenge, or nil.
func (s *progressStore) nipost(ctx context.Context) (*nipost, error) {
	query := store.Query[nipost](ctx, s.deps.DB, statement("nipost"), s.id)
	return query.IntoNamed(func(n *nipost) store.Columns {
		return store.Columns{
			"nonce":           &n.Post.Nonce,
			"indices":         &n.Post.Indices,
			"pow":             &n.Post.Pow,
			"labels_per_unit": &n.LabelsPerUnit,
			"units":           &n.Units,
			"vrf_nonce":       &n.VRFNonce,
			"coinbase":        &n.Coinbase,
		}
	}).OrNil()
}

func (s *progressStore) saveNIPost(ctx context.Context, n *nipost) error {
	return s.fencedTx(ctx, "nipost", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("insert_nipost"), pgx.StrictNamedArgs{
			"node_id":         s.id,
			"nonce":           n.Post.Nonce,
			"indices":         n.Post.Indices,
			"pow":             n.Post.Pow,
			"labels_per_unit": n.LabelsPerUnit,
			"units":           n.Units,
			"vrf_nonce":       n.VRFNonce,
			"coinbase":        n.Coinbase,
		})
	})
}

const hashSize = len(wire.Hash32{})

// joinHashes concatenates hashes for one column. It never returns nil, which would be stored as NULL.
func joinHashes(hashes []wire.Hash32) []byte {
	joined := make([]byte, 0, hashSize*len(hashes))
	for _, hash := range hashes {
		joined = append(joined, hash[:]...)
	}
	return joined
}

func splitHashes(joined []byte) (hashes []wire.Hash32) {
	for ; len(joined) >= hashSize; joined = joined[hashSize:] {
		hashes = append(hashes, wire.Hash32(joined))
	}
	return hashes
}
