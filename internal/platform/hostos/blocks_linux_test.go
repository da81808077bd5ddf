package hostos

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

func TestSpace_OnVirtiofs(t *testing.T) {
	free, size, err := Space(smalldisk.LikeVirtiofs(t, 32<<20, 8<<20))
	require.NoError(t, err)
	require.EqualValues(t, 8<<20, free)
	require.EqualValues(t, 32<<20, size)
}
