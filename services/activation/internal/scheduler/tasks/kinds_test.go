package tasks

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func TestKinds_AreDeclaredInGoAndInPostgres(t *testing.T) {
	q := queue(t, Config{})
	stored, err := store.Query[contract.TaskKind](t.Context(), q.db, "SELECT unnest(enum_range(NULL::task_kind))").All()
	require.NoError(t, err)
	require.ElementsMatch(t, contract.TaskKinds(), stored)
	require.Empty(t, kindsWith(func(spec kindSpec) bool { return spec.verify == nil }))
}

func TestAcquire_RefusesAnUnknownKind(t *testing.T) {
	q := queue(t, Config{})
	kinds := []contract.TaskKind{contract.PostProve, 200}
	_, err := q.Acquire(t.Context(), worker("w"), contract.AcquireRequest{Kinds: kinds, Max: 1})
	require.ErrorIs(t, err, bus.BadRequest)
}
