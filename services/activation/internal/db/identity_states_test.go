package db

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

func TestMigration_KeepsTheStepsAndRefusesUnknownStates(t *testing.T) {
	conn, _ := upgradeWith(t, `INSERT INTO steps (node_id, name, step)
		VALUES (sha256('a'), 'a', 'waiting_for_poet'), (sha256('b'), 'b', 'chain_broken')`)
	steps, err := store.Query[string](t.Context(), conn, "SELECT step FROM steps ORDER BY name").All()
	require.NoError(t, err)
	require.Equal(t, []string{"waiting_for_poet", "chain_broken"}, steps)

	require.NoError(t, store.Exec(t.Context(), conn, "UPDATE steps SET message = 'retrying'"))
	require.ErrorContains(t, store.Exec(t.Context(), conn, "UPDATE steps SET step = 'Registered'"), "identity_state")
}
