package tagstore

import (
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

func TestSync_RepairsEitherCopy(t *testing.T) {
	schema := store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}}
	pool := storetest.Open(t, storetest.URL(t, schema), schema.Name)
	log := slog.New(slog.DiscardHandler)
	first, second := New(pool, t.TempDir(), log), New(pool, t.TempDir(), log)
	set := func(s *Store, value string, at int64) {
		require.NoError(t, s.Set(t.Context(), []wire.NodeID{{1}}, tags.Set{"customer": value}, time.UnixMicro(at)))
	}
	sync := func(s *Store, times ...int64) {
		t.Helper()
		require.NoError(t, s.Sync(t.Context()))
		rows, err := store.Query[entry](t.Context(), pool, statement("all_tag_changes")+" ORDER BY changed").
			Into((*entry).columns).All()
		require.NoError(t, err)
		require.Len(t, rows, len(times))
		for i, row := range rows {
			require.Equal(t, times[i], row.Time)
		}
		lines, err := s.file.Read()
		require.NoError(t, err)
		require.ElementsMatch(t, rows, lines)
	}
	sync(first)
	set(first, "acme", 100)
	set(first, "bolt", 50) // the clock was set back
	sync(first, 100, 101)
	sync(second, 100, 101)

	require.NoError(t, store.Exec(t.Context(), pool, `DELETE FROM tag_changes WHERE value = 'bolt';
		UPDATE last_tags SET changed = 100, value = 'acme', changes = 1, times = 100`)) // as in an older dump
	set(second, "core", 200) // the table has as many rows as before
	sync(first, 100, 101, 200)
	sync(second, 100, 101, 200)

	require.NoError(t, os.Remove(string(first.file)))
	sync(first, 100, 101, 200)
	require.NoError(t, os.Remove(string(first.file)))
	set(first, "", 300)
	sync(first, 100, 101, 200, 300)
}
