package bus

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAdmittedUsers_HaveEachKeyOnce(t *testing.T) {
	t.Parallel()
	old, next := t.TempDir(), t.TempDir()
	_, err := admittedUsers([]string{old})
	require.ErrorContains(t, err, "has no keys")
	var total int
	for _, dir := range []string{old, next} {
		keys, err := NewKeys()
		require.NoError(t, err)
		require.NoError(t, keys.Write(dir))
		total += len(keys)
	}
	users, err := admittedUsers([]string{old, next, old})
	require.NoError(t, err)
	require.Len(t, users, total)
}
