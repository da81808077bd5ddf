package guard

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

func TestReconcile_ReadsRecordsOnlyAfterAChange(t *testing.T) {
	t.Parallel()
	n, g, admin := faulty(t)
	settle := func() {
		n.reconcile(g, false)
		require.NoError(t, g.MergeRevisions(t.Context()))
		n.reconcile(g, false)
	}
	for name, change := range map[string]func(){
		"new key":       func() { g.Add(signing.NewKey([32]byte{3})) },
		"other process": func() { require.NoError(t, journal.New(n.dir).Generated(t.Context(), wire.NodeID{4})) },
		"this process":  func() { require.NoError(t, g.journal.Generated(t.Context(), wire.NodeID{5})) },
		"lost rows":     func() { require.NoError(t, store.Exec(t.Context(), n.db, "DELETE FROM signing_records")) },
		"commit that a later transaction has overtaken": func() {
			require.NoError(t, store.InTx(t.Context(), n.db, func(tx pgx.Tx) error {
				require.NoError(t, CancelTx(t.Context(), tx, []wire.NodeID{b}))
				require.Equal(t, []Outcome{Signed}, signInLayer(t, n, g))
				settle()
				return nil
			}))
		},
	} {
		settle()
		storetest.Missing("activation.signing_records").During(t, admin, func() { n.reconcile(g, false) })
		change()
		require.NoError(t, g.MergeRevisions(t.Context()))
		rows, err := store.Query[int](t.Context(), n.db, "SELECT count(*) FROM signing_revisions").One()
		require.NoError(t, err)
		require.Equal(t, 1, rows)
		differ, _, err := g.compareIfChanged(t.Context())
		require.NoError(t, err)
		require.NotEmpty(t, differ, name)
	}
}

// signInLayer signs a ballot in the next layer. Unlike node.sign, it locks only the record of the first key.
func signInLayer(t *testing.T, n *node, g *Guard) []Outcome {
	layer := wire.LayerID(n.clock.layer.Add(1))
	results, err := g.Sign(t.Context(), []Item{{a, ballot(layer, 1)}})
	require.NoError(t, err)
	return outcomes(results)
}
