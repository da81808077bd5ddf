package randomx

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The test of the images runs this with their static RandomX, and so checks its fix for arm64.
func TestCheck_Vectors(t *testing.T) {
	t.Parallel()
	require.NoError(t, checkRareHash())
}
