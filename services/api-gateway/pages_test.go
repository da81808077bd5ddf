package apigateway_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// changing is a database with changing layers and malfeasance proofs.
type changing struct {
	db     *store.DB
	proofs activation.ProofCursors
}

// Whatever changed since a cursor was cached, the next page is a part of the current
// list. (services/state tests the lists of its own tables.)
func TestLists_PagesArePartsOfTheList(t *testing.T) {
	db := storetest.Open(t, storetest.URL(t, seedtest.Schemas()...), "")
	rapid.Check(t, func(t *rapid.T) {
		c := &changing{db, activation.NewProofCursors()}
		c.exec(t, "DELETE FROM state.layers; DELETE FROM state.blocks; DELETE FROM consensus.layers; "+
			"DELETE FROM state.contested_layers; DELETE FROM activation.malicious")
		t.Repeat(map[string]func(*rapid.T){
			"apply": func(t *rapid.T) { // the state begins at layer 8
				c.exec(t, `INSERT INTO state.layers (layer, applied_block, state_root)
					SELECT coalesce(max(layer) + 1, 8), decode(repeat('00', 20), 'hex'), sha256('') FROM state.layers`)
			},
			"restart": func(t *rapid.T) {
				c.exec(t, `INSERT INTO state.layers (layer, applied_block)
					SELECT coalesce(max(layer) + 3, 8), decode(repeat('00', 20), 'hex') FROM state.layers`)
			},
			"revert": func(t *rapid.T) {
				c.exec(t, "DELETE FROM state.layers WHERE layer > $1", rapid.IntRange(8, 20).Draw(t, "to"))
			},
			"announce": func(t *rapid.T) {
				c.exec(t, "INSERT INTO consensus.layers (layer) VALUES ($1) ON CONFLICT DO NOTHING",
					rapid.IntRange(0, 30).Draw(t, "layer"))
			},
			"store": func(t *rapid.T) {
				c.exec(t, `INSERT INTO state.blocks (id, seq, layer, height, blob)
					SELECT substr(sha256(int8send(n)), 1, 20), n, $1::bigint, 0, ''
					FROM (SELECT coalesce(max(seq), 0) + 1 FROM state.blocks) AS s (n)`,
					rapid.IntRange(0, 30).Draw(t, "layer"))
			},
			"prove": func(t *rapid.T) {
				c.exec(t, `INSERT INTO activation.malicious (seq, node_id, received, proof)
					SELECT n, sha256(int8send(n)), 0, '' FROM (SELECT coalesce(max(seq), 0) + 1
					FROM activation.malicious) AS s (n)`)
			},
			"layers": c.listLayers,
			"proofs": c.listProofs,
		})
	})
}

func (c *changing) exec(t *rapid.T, sql string, args ...any) {
	_, err := c.db.Exec(context.Background(), sql, args...)
	require.NoError(t, err)
}

// pages compares some pages with the whole list, with and without cached cursors.
func pages[T any](t *rapid.T, db *store.DB, list func(q store.Querier, cached bool, limit, offset int64) ([]T, error)) {
	read := func(cached bool, limit, offset int64) (out []T) {
		require.NoError(t, store.InTx(context.Background(), db, func(tx pgx.Tx) (err error) {
			out, err = list(tx, cached, limit, offset)
			return err
		}))
		return out
	}
	whole := read(false, 1000, 0)
	for range 4 {
		limit, offset := rapid.IntRange(1, 6).Draw(t, "limit"), rapid.IntRange(0, len(whole)+2).Draw(t, "offset")
		expected := whole[min(offset, len(whole)):min(offset+limit, len(whole))]
		require.Equal(t, expected, append(expected[:0:0], read(true, int64(limit), int64(offset))...))
	}
}

func (c *changing) listLayers(t *rapid.T) {
	from, to := wire.LayerID(0), wire.LayerID(1<<32-1)
	if rapid.Bool().Draw(t, "bounded") {
		from, to = 4, 16
	}
	descending := rapid.Bool().Draw(t, "descending")
	pages(t, c.db, func(q store.Querier, _ bool, limit, offset int64) ([]consensus.Layer, error) {
		p := consensus.Page{Limit: limit, Offset: offset, Descending: descending}
		return consensus.Layers(context.Background(), q, from, to, p)
	})
}

func (c *changing) listProofs(t *rapid.T) {
	pages(t, c.db, func(q store.Querier, cached bool, limit, offset int64) ([]activation.Evidence, error) {
		if !cached {
			return activation.ListProofs(context.Background(), q, activation.ProofFilter{}, nil, limit, offset)
		}
		return activation.ListProofs(context.Background(), q, activation.ProofFilter{}, c.proofs, limit, offset)
	})
}
