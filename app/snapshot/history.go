package snapshot

import (
	"context"
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// storedHistory has the rows of a node's database, as one transaction sees them. It implements history.Rows.
type storedHistory struct {
	tx       pgx.Tx
	restored wire.LayerID
	counts   map[history.Kind]int
}

func (h *storedHistory) Name() string             { return h.tx.Conn().Config().Database }
func (h *storedHistory) Count(k history.Kind) int { return h.counts[k] }

// Params has only the restored layer: a database does not have the other parameters of its network.
func (h *storedHistory) Params() network.Params { return network.Params{Restored: h.restored} }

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

func (h *storedHistory) PoetProofs(ctx context.Context) iter.Seq2[history.PoetProof, error] {
	var round []byte
	rows := store.Query[history.PoetProof](ctx, h.tx, statement("export_poet_proofs")).
		Into(func(p *history.PoetProof) []any { return []any{&p.Ref, &p.ServiceID, &round, &p.Blob} })
	return completed(rows, func(p *history.PoetProof) error {
		p.RoundID = string(round)
		return nil
	})
}

func (h *storedHistory) ATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	var received int64
	var merged []byte
	var units *uint32
	var previous wire.ATXID
	rows := store.Query[history.ATX](ctx, h.tx, statement("export_atxs")).
		IntoNamed(func(a *history.ATX) store.Columns {
			return store.Columns{
				"id":              &a.ID,
				"publish_epoch":   &a.PublishEpoch,
				"node_id":         &a.NodeID,
				"received":        &received,
				"effective_units": &a.Units,
				"weight":          &a.Weight,
				"base_height":     &a.BaseHeight,
				"tick_count":      &a.Ticks,
				"sequence":        &a.Sequence,
				"vrf_nonce":       &a.VRFNonce,
				"coinbase":        &a.Coinbase,
				"commitment":      &a.Commitment,
				"validity":        &a.Validity,
				"marriage_atx":    &a.Marriage,
				"version":         &a.Version,
				"blob":            &a.Blob,
				"units":           &units,
				"previous":        &previous,
				"merged_posts":    &merged,
			}
		})
	return completed(rows, func(a *history.ATX) error {
		a.Received = time.Unix(0, received)
		if units != nil {
			a.Posts = []atx.Post{{NodeID: a.NodeID, Previous: previous, Units: *units}}
		}
		// Each post of a merged ATX has an identity, its previous ATX, the index of that ATX, and its units.
		const postSize = 32 + 32 + 8 + 8
		for p := range slices.Chunk(merged, postSize) {
			a.Posts = append(a.Posts, atx.Post{
				NodeID: wire.NodeID(p), Previous: wire.ATXID(p[32:]),
				PrevIndex: uint32(binary.BigEndian.Uint64(p[64:])), Units: uint32(binary.BigEndian.Uint64(p[72:])),
			})
		}
		return nil
	})
}

func (h *storedHistory) Identities(ctx context.Context) iter.Seq2[history.Identity, error] {
	var received int64
	rows := store.Query[history.Identity](ctx, h.tx, statement("export_identities")).
		Into(func(i *history.Identity) []any { return []any{&i.NodeID, &received, &i.Proof} })
	return completed(rows, func(i *history.Identity) error {
		i.Received = time.Unix(0, received)
		return nil
	})
}

func (h *storedHistory) Marriages(ctx context.Context) iter.Seq2[history.Marriage, error] {
	return store.Query[history.Marriage](ctx, h.tx, statement("export_marriages")).
		IntoNamed(func(m *history.Marriage) store.Columns {
			return store.Columns{
				"node_id":     &m.NodeID,
				"atx":         &m.ATX,
				"marriage_id": &m.ID,
				"place":       &m.Index,
				"target":      &m.Target,
				"signature":   &m.Signature,
				"malicious":   &m.Malicious,
			}
		}).Stream()
}

func (h *storedHistory) ActiveSets(ctx context.Context) iter.Seq2[history.ActiveSet, error] {
	type stored struct {
		history.ActiveSet
		size uint64
	}
	return func(yield func(history.ActiveSet, error) bool) {
		sets, err := store.Query[stored](ctx, h.tx, statement("export_activesets")).Into(func(s *stored) []any {
			return []any{&s.ID, &s.Epoch, &s.size}
		}).All()
		if err != nil {
			yield(history.ActiveSet{}, err)
		}
		for _, s := range sets {
			// An encoded set is its epoch, the number of its ids, and the ids.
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

func (h *storedHistory) Ballots(ctx context.Context) iter.Seq2[history.Ballot, error] {
	rows := store.Query[history.Ballot](ctx, h.tx, statement("export_ballots")).Into(func(b *history.Ballot) []any {
		return []any{&b.ID, &b.Layer, &b.ATX, &b.Blob}
	})
	return completed(rows, func(b *history.Ballot) error {
		var body wire.Ballot
		err := codec.Decode(b.Blob, &body)
		b.NodeID = body.SmesherID
		return err
	})
}

func (h *storedHistory) Certificates(ctx context.Context) iter.Seq2[history.Certificate, error] {
	return store.Query[history.Certificate](ctx, h.tx, statement("export_certificates")).
		Into(func(c *history.Certificate) []any { return []any{&c.Layer, &c.Block, &c.Blob, &c.Valid} }).Stream()
}

func (h *storedHistory) Beacons(ctx context.Context) iter.Seq2[history.Beacon, error] {
	return store.Query[history.Beacon](ctx, h.tx, statement("export_beacons")).Into(func(b *history.Beacon) []any {
		return []any{&b.Epoch, &b.Beacon}
	}).Stream()
}

func (h *storedHistory) Layers(ctx context.Context) iter.Seq2[history.Layer, error] {
	rows := store.Query[history.Layer](ctx, h.tx, statement("export_layers")).
		IntoNamed(func(l *history.Layer) store.Columns {
			return store.Columns{
				"layer":           &l.Layer,
				"weak_coin":       &l.WeakCoin,
				"processed":       &l.Processed,
				"applied_block":   &l.Applied,
				"state_root":      &l.Root,
				"aggregated_hash": &l.Aggregated,
			}
		})
	return completed(rows, func(l *history.Layer) error {
		appliedWithoutHashes := l.Applied != nil && l.Root == nil && l.Aggregated == nil
		if appliedWithoutHashes {
			// This is the effective genesis, which consensus does not store.
			l.Processed = true
			l.Aggregated = new(wire.HashATXList(nil))
		}
		return nil
	})
}

func (h *storedHistory) Blocks(ctx context.Context) iter.Seq2[history.Block, error] {
	return store.Query[history.Block](ctx, h.tx, statement("export_blocks")).Into(func(b *history.Block) []any {
		return []any{&b.ID, &b.Layer, &b.Validity, &b.Blob}
	}).Stream()
}

func (h *storedHistory) Transactions(ctx context.Context) iter.Seq2[history.Transaction, error] {
	rows := store.Query[history.Transaction](ctx, h.tx, statement("export_transactions")).
		IntoNamed(func(t *history.Transaction) store.Columns {
			return store.Columns{
				"id":       &t.ID,
				"layer":    &t.Layer,
				"block":    &t.Block,
				"header":   &t.Header,
				"result":   &t.Result,
				"raw":      &t.Raw,
				"received": &t.Received,
			}
		})
	return completed(rows, func(t *history.Transaction) error {
		if t.Header == nil {
			return nil
		}
		var header wire.TxHeader
		t.Principal = &header.Principal
		t.Nonce = &header.Nonce
		return codec.Decode(t.Header, &header)
	})
}

func (h *storedHistory) Accounts(ctx context.Context) iter.Seq2[history.Account, error] {
	rows := store.Query[history.Account](ctx, h.tx, statement("export_accounts")).
		IntoNamed(func(a *history.Account) store.Columns {
			return store.Columns{
				"address":    &a.Address,
				"balance":    &a.Balance,
				"next_nonce": &a.NextNonce,
				"layer":      &a.Layer,
				"template":   &a.Template,
				"state":      &a.State,
			}
		})
	return completed(rows, func(a *history.Account) error {
		if len(a.State) == 0 {
			a.State = nil
		}
		return nil
	})
}

func (h *storedHistory) Rewards(ctx context.Context) iter.Seq2[history.Reward, error] {
	return store.Query[history.Reward](ctx, h.tx, statement("export_rewards")).
		IntoNamed(func(r *history.Reward) store.Columns {
			return store.Columns{
				"node_id":      &r.NodeID,
				"coinbase":     &r.Coinbase,
				"layer":        &r.Layer,
				"total_reward": &r.Total,
				"layer_reward": &r.LayerReward,
			}
		}).Stream()
}
