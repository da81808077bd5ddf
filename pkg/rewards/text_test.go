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

func TestRounded(t *testing.T) {
	for smidge, text := range map[uint64]string{
		0: "0 SMH", 999_999: "0.000999999 SMH", 1_999_999: "0.001 SMH", 1_234_567_890_000_000: "1,234,567.890 SMH",
	} {
		require.Equal(t, text, Rounded(smidge))
	}
}
