package db

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestInsertAction_OnlyTheFirstConclusionCounts(t *testing.T) {
	ctx, tx := t.Context(), newEmptyHistory(t).tx
	insert := func(r contract.AuditRequest) int64 {
		id, err := InsertAction(ctx, tx, r)
		require.NoError(t, err)
		return id
	}
	last := func() read.Action {
		actions, err := read.Actions(ctx, tx, math.MaxInt64, 1)
		require.NoError(t, err)
		return actions[0]
	}
	id := insert(contract.AuditRequest{Description: "Move"})
	insert(contract.AuditRequest{ID: id, Goal: &contract.ActionGoal{Moved: make([]wire.NodeID, 10_000)}})
	require.True(t, last().Running)

	require.NotZero(t, insert(contract.AuditRequest{ID: id, Concludes: true, Error: "it failed"}))
	require.Zero(t, insert(contract.AuditRequest{ID: id, Concludes: true}))
	require.False(t, last().Running)
	require.Equal(t, "it failed", last().Result.Error)
}
