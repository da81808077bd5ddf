package snapshot

import (
	"context"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/app/tools/source"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// history has the rows of a node's database, as one transaction sees them. It implements source.Rows.
type history struct {
	tx       pgx.Tx
	restored wire.LayerID
	counts   map[source.Kind]int
}

func (h *history) Name() string            { return h.tx.Conn().Config().Database }
func (h *history) Count(k source.Kind) int { return h.counts[k] }

// Params has only the restored layer: a database does not have the other parameters of its network.
func (h *history) Params() network.Params { return network.Params{Restored: h.restored} }

// scan yields the rows of a query.
func scan[T any](ctx context.Context, h *history, name string, read func(pgx.Row, *T) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		rows, _ := h.tx.Query(ctx, statement(name)) // rows has the error
		defer rows.Close()
		for rows.Next() {
			var row T
			if err := read(rows, &row); !yield(row, err) || err != nil {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(*new(T), fmt.Errorf("read the database: %w", err))
		}
	}
}

// optional returns nil for NULL. The tables check the lengths of ids.
func optional[T ~[20]byte | ~[24]byte | ~[32]byte](b []byte) *T {
	if b == nil {
		return nil
	}
	return new(T(b))
}

func (h *history) PoetProofs(ctx context.Context) iter.Seq2[source.PoetProof, error] {
	return scan(ctx, h, "export_poet_proofs", func(row pgx.Row, p *source.PoetProof) error {
		var round []byte
		err := row.Scan(store.Fixed(p.Ref[:]), &p.ServiceID, &round, &p.Blob)
		p.RoundID = string(round)
		return err
	})
}

func (h *history) ATXs(ctx context.Context) iter.Seq2[source.ATX, error] {
	return scan(ctx, h, "export_atxs", func(row pgx.Row, a *source.ATX) error {
		var received int64
		var commitment, marriage, merged []byte
		var units *uint32
		var previous wire.ATXID
		err := row.Scan(store.Fixed(a.ID[:]), &a.PublishEpoch, store.Fixed(a.NodeID[:]), &received, &a.Units,
			store.Unsigned(&a.Weight), store.Unsigned(&a.BaseHeight), store.Unsigned(&a.Ticks),
			store.Unsigned(&a.Sequence), store.Unsigned(&a.VRFNonce), store.Fixed(a.Coinbase[:]), &commitment,
			&a.Validity, &marriage, &a.Version, &a.Blob, &units, store.Fixed(previous[:]), &merged)
		a.Received = time.Unix(0, received)
		a.Commitment, a.Marriage = optional[wire.ATXID](commitment), optional[wire.ATXID](marriage)
		if units != nil {
			a.Posts = []atx.Post{{NodeID: a.NodeID, Previous: previous, Units: *units}}
		}
		for p := range slices.Chunk(merged, 32+32+8+8) {
			a.Posts = append(a.Posts, atx.Post{
				NodeID: wire.NodeID(p), Previous: wire.ATXID(p[32:]),
				PrevIndex: uint32(binary.BigEndian.Uint64(p[64:])), Units: uint32(binary.BigEndian.Uint64(p[72:])),
			})
		}
		return err
	})
}

func (h *history) Identities(ctx context.Context) iter.Seq2[source.Identity, error] {
	return scan(ctx, h, "export_identities", func(row pgx.Row, i *source.Identity) error {
		var received int64
		err := row.Scan(store.Fixed(i.NodeID[:]), &received, &i.Proof)
		i.Received = time.Unix(0, received)
		return err
	})
}

func (h *history) Marriages(ctx context.Context) iter.Seq2[source.Marriage, error] {
	return scan(ctx, h, "export_marriages", func(row pgx.Row, m *source.Marriage) error {
		return row.Scan(store.Fixed(m.NodeID[:]), store.Fixed(m.ATX[:]), &m.ID, &m.Index, store.Fixed(m.Target[:]),
			store.Fixed(m.Signature[:]), &m.Malicious)
	})
}

func (h *history) ActiveSets(ctx context.Context) iter.Seq2[source.ActiveSet, error] {
	type stored struct {
		source.ActiveSet
		size uint64
	}
	return func(yield func(source.ActiveSet, error) bool) {
		sets, err := store.Collect(ctx, h.tx, "active sets", func(s *stored) []any {
			return []any{store.Fixed(s.ID[:]), &s.Epoch, &s.size}
		}, statement("export_activesets"))
		if err != nil {
			yield(source.ActiveSet{}, err)
		}
		for _, s := range sets {
			s.Blob = codec.AppendCompact(codec.AppendCompact(make([]byte, 0, 16+32*s.size), uint64(s.Epoch)), s.size)
			err := consensus.ActiveSetIDs(ctx, h.tx, s.ID, func(ids []wire.ATXID) error {
				for i := range ids {
					s.Blob = append(s.Blob, ids[i][:]...)
				}
				return nil
			})
			if !yield(s.ActiveSet, err) || err != nil {
				return
			}
		}
	}
}

func (h *history) Ballots(ctx context.Context) iter.Seq2[source.Ballot, error] {
	return scan(ctx, h, "export_ballots", func(row pgx.Row, b *source.Ballot) error {
		if err := row.Scan(store.Fixed(b.ID[:]), &b.Layer, store.Fixed(b.ATX[:]), &b.Blob); err != nil {
			return err
		}
		var body wire.Ballot
		err := codec.Decode(b.Blob, &body)
		b.NodeID = body.SmesherID
		return err
	})
}

func (h *history) Certificates(ctx context.Context) iter.Seq2[source.Certificate, error] {
	return scan(ctx, h, "export_certificates", func(row pgx.Row, c *source.Certificate) error {
		return row.Scan(&c.Layer, store.Fixed(c.Block[:]), &c.Blob, &c.Valid)
	})
}

func (h *history) Beacons(ctx context.Context) iter.Seq2[source.Beacon, error] {
	return scan(ctx, h, "export_beacons", func(row pgx.Row, b *source.Beacon) error {
		return row.Scan(&b.Epoch, store.Fixed(b.Beacon[:]))
	})
}

func (h *history) Layers(ctx context.Context) iter.Seq2[source.Layer, error] {
	return scan(ctx, h, "export_layers", func(row pgx.Row, l *source.Layer) error {
		var applied, root, hash []byte
		err := row.Scan(&l.Layer, &l.WeakCoin, &l.Processed, &applied, &root, &hash)
		l.Applied = optional[wire.BlockID](applied)
		l.Root, l.Aggregated = optional[wire.Hash32](root), optional[wire.Hash32](hash)
		if applied != nil && root == nil && hash == nil { // the effective genesis, which consensus does not store
			l.Processed, l.Aggregated = true, new(wire.HashATXList(nil))
		}
		return err
	})
}

func (h *history) Blocks(ctx context.Context) iter.Seq2[source.Block, error] {
	return scan(ctx, h, "export_blocks", func(row pgx.Row, b *source.Block) error {
		return row.Scan(store.Fixed(b.ID[:]), &b.Layer, &b.Validity, &b.Blob)
	})
}

func (h *history) Transactions(ctx context.Context) iter.Seq2[source.Transaction, error] {
	return scan(ctx, h, "export_transactions", func(row pgx.Row, t *source.Transaction) error {
		var block []byte
		err := row.Scan(store.Fixed(t.ID[:]), &t.Layer, &block, &t.Header, &t.Result, &t.Raw, &t.Received)
		if t.Block = optional[wire.BlockID](block); err != nil || t.Header == nil {
			return err
		}
		var header wire.TxHeader
		t.Principal, t.Nonce = &header.Principal, &header.Nonce
		return codec.Decode(t.Header, &header)
	})
}

func (h *history) Accounts(ctx context.Context) iter.Seq2[source.Account, error] {
	return scan(ctx, h, "export_accounts", func(row pgx.Row, a *source.Account) error {
		var template []byte
		err := row.Scan(store.Fixed(a.Address[:]), store.Unsigned(&a.Balance), store.Unsigned(&a.NextNonce), &a.Layer,
			&template, &a.State)
		if a.Template = optional[wire.Address](template); len(a.State) == 0 {
			a.State = nil
		}
		return err
	})
}

func (h *history) Rewards(ctx context.Context) iter.Seq2[source.Reward, error] {
	return scan(ctx, h, "export_rewards", func(row pgx.Row, r *source.Reward) error {
		return row.Scan(store.Fixed(r.NodeID[:]), store.Fixed(r.Coinbase[:]), &r.Layer, store.Unsigned(&r.Total),
			store.Unsigned(&r.LayerReward))
	})
}
