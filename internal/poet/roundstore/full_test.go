package roundstore

import (
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

func TestRound_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	want, _ := uninterrupted(t, smallRound, smallLeaves)
	disk := smalldisk.New(t, 1)
	files, err := Dir(disk.Dir)
	require.NoError(t, err)
	r, err := Open(files, smallRound)
	require.NoError(t, err)
	err = r.Work(t.Context(), func() bool {
		if r.Leaves() == 20 {
			disk.Fill()
		}
		return r.Leaves() >= smallLeaves
	})
	require.ErrorIs(t, err, unix.ENOSPC)
	_ = r.Close() // may fail as well
	disk.Free()
	proof, _, err := attempt(files, smallRound, smallLeaves)
	require.NoError(t, err)
	require.Equal(t, want, proof)
}
