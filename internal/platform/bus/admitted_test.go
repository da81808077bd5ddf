package bus

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestAdmittedKeys_DropAReplacedKeyAfterTheOverlap(t *testing.T) {
	t.Parallel()
	dir, start := t.TempDir(), time.Now()
	var admitted admittedKeys
	_, err := admitted.read(dir, start)
	require.ErrorContains(t, err, "has no keys")
	extraKeys := func(after time.Duration) int {
		keys, err := ReadKeys(dir)
		require.NoError(t, err)
		require.NoError(t, keys.Write(dir))
		users, err := admitted.read(dir, start.Add(after))
		require.NoError(t, err)
		return len(users) - len(keys)
	}
	require.Zero(t, extraKeys(0))
	require.NoError(t, os.Remove(keyFile(dir, contract.StateService)))
	require.Equal(t, 1, extraKeys(keyOverlap))
	require.Zero(t, extraKeys(keyOverlap+time.Second))
}
