package oldproofs

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

func TestPublished_ComparesMainnetExactly(t *testing.T) {
	n := network.Mainnet()
	n.Post.K3++
	published, err := Published(&n)
	require.True(t, published && err == nil)
	n.Post.PowDifficulty[31]++
	_, err = Published(&n)
	require.ErrorIs(t, err, ErrChanged)
}
