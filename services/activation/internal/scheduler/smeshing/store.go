package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progressStore reads an identity's rows, and writes them while this process holds its lease.
type progressStore struct{ *identity }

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

func (s *progressStore) clear(ctx context.Context, tx pgx.Tx) error {
	return store.Exec(ctx, tx, statement("clear"), s.id)
}

func (s *progressStore) insertChallenge(ctx context.Context, tx pgx.Tx, c *challenge) error {
	var nonce, pow *int64
	var indices []byte
	if c.Initial != nil {
		n := int64(c.Initial.Nonce)
		p := int64(c.Initial.Pow)
		nonce = &n
		pow = &p
		indices = c.Initial.Indices
		if indices == nil {
			indices = []byte{}
		}
	}
	return store.Exec(ctx, tx, statement("insert_challenge"), s.id, c.Publish, c.Sequence, c.Previous,
		c.Positioning, c.Commitment, nonce, indices, pow, c.Withheld)
}

func (s *progressStore) insertInitial(ctx context.Context, tx pgx.Tx, p *initialPost) error {
	return store.Exec(ctx, tx, statement("insert_initial_post"), s.id, p.Post.Nonce, p.Post.Indices, p.Post.Pow,
		p.Challenge, p.Units, p.Commitment, p.VRFNonce)
}
