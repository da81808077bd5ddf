package rewards

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCoins(t *testing.T) {
	for amount, want := range map[uint64]string{
		0: "0 SMH", 1: "0.000000001 SMH", 2_000_000_000: "2 SMH", 1_230_000_000: "1.23 SMH",
	} {
		require.Equal(t, want, Coins(amount))
	}
}
