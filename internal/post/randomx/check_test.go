package randomx

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The test of the images selects this name, and so checks their fix for arm64.
func TestCheck_Vectors(t *testing.T) {
	t.Parallel()
	require.NoError(t, checkRareHash())
}
