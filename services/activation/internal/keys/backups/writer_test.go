package backups

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestCheckNewKey_AcceptsOnlyTheBackupWhileKeysAreLost(t *testing.T) {
	saved, other := wire.NodeID{1}, wire.NodeID{2}
	w := &Writer{head: new(backup.Head)}
	w.head.Keys = map[string]backup.IndexEntry{"a.key": {ID: saved}}
	require.NoError(t, w.CheckNewKey("b.key", other))

	w.lost = []string{"a.key"}
	require.ErrorIs(t, w.CheckNewKey("b.key", other), ErrKeysLost)
	require.ErrorIs(t, w.CheckNewKey("a.key", other), ErrKeysLost)
	require.NoError(t, w.CheckNewKey("a.key", saved))
}
