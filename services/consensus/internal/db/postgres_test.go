package db_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// A fence locks the lease, which cannot be renewed from then until the commit.
func TestWrite_FencesLast(t *testing.T) {
	t.Parallel()
	s, ids, written := newSets(t), []wire.ATXID{{1}}, false
	set := db.ActiveSet{ID: setstream.Hash(ids), Epoch: 1, Size: len(ids)}
	tables := db.Postgres(s.pool, func(context.Context, pgx.Tx) error { return lease.ErrLost }, nil)
	require.ErrorIs(t, tables.Write(t.Context(), func(q db.Queries) error {
		written = true
		return q.InsertActiveSet(t.Context(), set, "", settest.Stream(ids))
	}), lease.ErrLost)
	require.True(t, written, "the fence came before the work")
	require.False(t, s.has(set.ID), "a lost lease undoes the work")
}
