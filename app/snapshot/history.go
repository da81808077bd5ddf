package snapshot

import (
	"context"
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/source"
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

// completed yields the rows after complete has derived their other fields.
func completed[T any](rows store.Rows[T], complete func(*T) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for row, err := range rows.Stream() {
			if err == nil {
				err = complete(&row)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

func (h *history) PoetProofs(ctx context.Context) iter.Seq2[source.PoetProof, error] {
	var round []byte
	rows := store.Query[source.PoetProof](ctx, h.tx, statement("export_poet_proofs")).
		Into(func(p *source.PoetProof) []any { return []any{&p.Ref, &p.ServiceID, &round, &p.Blob} })
	return completed(rows, func(p *source.PoetProof) error {
		p.RoundID = string(round)
		return nil
	})
}

func (h *history) ATXs(ctx context.Context) iter.Seq2[source.ATX, error] {
	var received int64
	var merged []byte
	var units *uint32
	var previous wire.ATXID
	rows := store.Query[source.ATX](ctx, h.tx, statement("export_atxs")).Into(func(a *source.ATX) []any {
		return []any{
			&a.ID, &a.PublishEpoch, &a.NodeID, &received, &a.Units, &a.Weight, &a.BaseHeight, &a.Ticks, &a.Sequence,
			&a.VRFNonce,
			&a.Coinbase, &a.Commitment, &a.Validity, &a.Marriage, &a.Version, &a.Blob, &units, &previous, &merged,
		}
	})
	return completed(rows, func(a *source.ATX) error {
		a.Received = time.Unix(0, received)
		if units != nil {
			a.Posts = []atx.Post{{NodeID: a.NodeID, Previous: previous, Units: *units}}
		}
		for p := range slices.Chunk(merged, 32+32+8+8) {
			a.Posts = append(a.Posts, atx.Post{
				NodeID: wire.NodeID(p), Previous: wire.ATXID(p[32:]),
				PrevIndex: uint32(binary.BigEndian.Uint64(p[64:])), Units: uint32(binary.BigEndian.Uint64(p[72:])),
			})
		}
		return nil
	})
}

func (h *history) Identities(ctx context.Context) iter.Seq2[source.Identity, error] {
	var received int64
	rows := store.Query[source.Identity](ctx, h.tx, statement("export_identities")).
		Into(func(i *source.Identity) []any { return []any{&i.NodeID, &received, &i.Proof} })
	return completed(rows, func(i *source.Identity) error {
		i.Received = time.Unix(0, received)
		return nil
	})
}

func (h *history) Marriages(ctx context.Context) iter.Seq2[source.Marriage, error] {
	return store.Query[source.Marriage](ctx, h.tx, statement("export_marriages")).Into(func(m *source.Marriage) []any {
		return []any{&m.NodeID, &m.ATX, &m.ID, &m.Index, &m.Target, &m.Signature, &m.Malicious}
	}).Stream()
}

func (h *history) ActiveSets(ctx context.Context) iter.Seq2[source.ActiveSet, error] {
	type stored struct {
		source.ActiveSet
		size uint64
	}
	return func(yield func(source.ActiveSet, error) bool) {
		sets, err := store.Query[stored](ctx, h.tx, statement("export_activesets")).Into(func(s *stored) []any {
			return []any{&s.ID, &s.Epoch, &s.size}
		}).All()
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
	rows := store.Query[source.Ballot](ctx, h.tx, statement("export_ballots")).Into(func(b *source.Ballot) []any {
		return []any{&b.ID, &b.Layer, &b.ATX, &b.Blob}
	})
	return completed(rows, func(b *source.Ballot) error {
		var body wire.Ballot
		err := codec.Decode(b.Blob, &body)
		b.NodeID = body.SmesherID
		return err
	})
}

func (h *history) Certificates(ctx context.Context) iter.Seq2[source.Certificate, error] {
	return store.Query[source.Certificate](ctx, h.tx, statement("export_certificates")).
		Into(func(c *source.Certificate) []any { return []any{&c.Layer, &c.Block, &c.Blob, &c.Valid} }).Stream()
}

func (h *history) Beacons(ctx context.Context) iter.Seq2[source.Beacon, error] {
	return store.Query[source.Beacon](ctx, h.tx, statement("export_beacons")).Into(func(b *source.Beacon) []any {
		return []any{&b.Epoch, &b.Beacon}
	}).Stream()
}

func (h *history) Layers(ctx context.Context) iter.Seq2[source.Layer, error] {
	rows := store.Query[source.Layer](ctx, h.tx, statement("export_layers")).Into(func(l *source.Layer) []any {
		return []any{&l.Layer, &l.WeakCoin, &l.Processed, &l.Applied, &l.Root, &l.Aggregated}
	})
	return completed(rows, func(l *source.Layer) error {
		if l.Applied != nil && l.Root == nil && l.Aggregated == nil {
			// This is the effective genesis, which consensus does not store.
			l.Processed, l.Aggregated = true, new(wire.HashATXList(nil))
		}
		return nil
	})
}

func (h *history) Blocks(ctx context.Context) iter.Seq2[source.Block, error] {
	return store.Query[source.Block](ctx, h.tx, statement("export_blocks")).Into(func(b *source.Block) []any {
		return []any{&b.ID, &b.Layer, &b.Validity, &b.Blob}
	}).Stream()
}

func (h *history) Transactions(ctx context.Context) iter.Seq2[source.Transaction, error] {
	rows := store.Query[source.Transaction](ctx, h.tx, statement("export_transactions")).
		Into(func(t *source.Transaction) []any {
			return []any{&t.ID, &t.Layer, &t.Block, &t.Header, &t.Result, &t.Raw, &t.Received}
		})
	return completed(rows, func(t *source.Transaction) error {
		if t.Header == nil {
			return nil
		}
		var header wire.TxHeader
		t.Principal = &header.Principal
		t.Nonce = &header.Nonce
		return codec.Decode(t.Header, &header)
	})
}

func (h *history) Accounts(ctx context.Context) iter.Seq2[source.Account, error] {
	rows := store.Query[source.Account](ctx, h.tx, statement("export_accounts")).Into(func(a *source.Account) []any {
		return []any{&a.Address, &a.Balance, &a.NextNonce, &a.Layer, &a.Template, &a.State}
	})
	return completed(rows, func(a *source.Account) error {
		if len(a.State) == 0 {
			a.State = nil
		}
		return nil
	})
}

func (h *history) Rewards(ctx context.Context) iter.Seq2[source.Reward, error] {
	return store.Query[source.Reward](ctx, h.tx, statement("export_rewards")).Into(func(r *source.Reward) []any {
		return []any{&r.NodeID, &r.Coinbase, &r.Layer, &r.Total, &r.LayerReward}
	}).Stream()
}
