package tasks

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func TestKinds_AreDeclaredInGoAndInPostgres(t *testing.T) {
	q := queue(t, Config{})
	stored, err := store.Query[contract.TaskKind](t.Context(), q.db, "SELECT unnest(enum_range(NULL::task_kind))").All()
	require.NoError(t, err)
	require.ElementsMatch(t, contract.TaskKinds(), stored)
	require.Empty(t, kindsWith(func(spec kindSpec) bool { return spec.verify == nil }))
}

func TestAcquire_IgnoresTheKindsOfANewerWorker(t *testing.T) {
	const newKind = contract.TaskKind(200)
	q := queue(t, Config{})
	q.announce(t, "w", "a", data(1))
	q.submit(t, contract.PostProve, challenge(1))
	require.Nil(t, q.takeOne(t, "w", "w", newKind))
	require.NotNil(t, q.takeOne(t, "w", "w", newKind, contract.PostProve))
}
