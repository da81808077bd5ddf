package db

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestSteps_RefuseUnknownStates(t *testing.T) {
	schema := store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), Part()}}
	conn := storetest.Open(t, storetest.URL(t, schema), schema.Name)
	require.NoError(t, store.Exec(t.Context(), conn, `INSERT INTO steps (node_id, name, step)
		VALUES (sha256('a'), 'a', 'waiting_for_poet'), (sha256('b'), 'b', 'chain_broken')`))
	require.ErrorContains(t, store.Exec(t.Context(), conn, "UPDATE steps SET step = 'Registered'"), "identity_state")
}
