package db

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A bigint has the bits of an unsigned number, so Postgres takes the largest ones for negative.
func TestOptions_LargestDeletableIsReadBack(t *testing.T) {
	t.Parallel()
	pool := storetest.DB(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), Part()}})
	id := wire.NodeID{1}
	const largest = uint64(math.MaxUint64)
	require.NoError(t, store.Exec(t.Context(), pool, `
		INSERT INTO identity_options (node_id, key_file, units, placement, shrink, deletable)
		VALUES ($1, 'a.key', 4, '', true, $2)`, id, largest))

	options, err := activation.OptionsOf(t.Context(), pool, id)
	require.NoError(t, err)
	require.Equal(t, largest, options.Deletable)
	details, err := activation.AllLocalDetails(t.Context(), pool)
	require.NoError(t, err)
	require.Equal(t, options, details[0].Options)
}
