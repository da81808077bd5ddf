package journal

import (
	"context"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A crash can leave a frame with its whole length and other content.
func TestJournal_IgnoresADamagedLastFrame(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	put(t, j, 2)
	content, err := os.ReadFile(j.path())
	require.NoError(t, err)
	content[len(content)-1] ^= 1
	require.NoError(t, os.WriteFile(j.path(), content, 0o600))
	expect(t, New(dir), 1, true)
}

// To skip an entry with a valid checksum would leave its slots unguarded.
func TestJournal_RefusesAnUndecodableEntry(t *testing.T) {
	entry := records{id: signedIn(1)}.appendTo(nil)[frameStart:]
	unknownReason := slices.Clone(entry)
	unknownReason[len(id)] = 0xff
	unknownKind := slices.Clone(entry)
	unknownKind[entryStart] = 0xff
	for _, payload := range [][]byte{entry[:len(entry)-1], unknownReason, unknownKind} {
		dir, j := generated(t)
		content, err := os.ReadFile(j.path())
		require.NoError(t, err)
		content = appendFrame(content, payload)
		require.NoError(t, os.WriteFile(j.path(), content, 0o600))
		for _, process := range []*Journal{j, New(dir)} {
			require.ErrorIs(t, process.Generated(t.Context(), wire.NodeID{2}), signing.ErrRecord)
		}
		after, err := os.ReadFile(j.path())
		require.NoError(t, err)
		require.Equal(t, content, after)
	}
}

func TestJournal_RepeatStoresWhatAFailedWriteDidNot(t *testing.T) {
	dir, j := generated(t)
	require.ErrorIs(t, j.Update(t.Context(), func(tx *Tx) error {
		tx.Put(id, signedIn(1))
		require.NoError(t, os.Rename(j.path(), j.path()+".aside"))
		return nil
	}), os.ErrNotExist)
	require.NoError(t, os.Rename(j.path()+".aside", j.path()))
	put(t, j, 1)
	expect(t, New(dir), 1, false)
}

func TestJournal_WaitForTheLockEndsWithItsContext(t *testing.T) {
	dir, j := generated(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	other := New(dir)
	require.NoError(t, j.Update(t.Context(), func(*Tx) error {
		require.ErrorIs(t, j.Generated(ctx, id), context.Canceled)
		require.ErrorIs(t, other.Generated(ctx, id), context.Canceled)
		return nil
	}))
	put(t, other, 1)
}
