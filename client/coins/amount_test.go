package coins

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseAmount(t *testing.T) {
	for text, want := range map[string]uint64{
		"0SMH": 0, "7smidge": 7, "18446744073709551615smidge": 1<<64 - 1, "1.5SMH": 1_500_000_000,
		"0.000000001smh": 1, "010SMH": 10_000_000_000,
		"2 SMH": 2_000_000_000, "18446744073.709551615SMH": 1<<64 - 1,
	} {
		got, err := ParseAmount(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{
		"", "-1", "1.5", "x", "1.5.5SMH", "0.0000000001SMH", "18446744073709551616smidge", "1e5SMH",
		"1/2SMH", "2", "0", "1.5smidge", "2mSMH", "1,000SMH", ".SMH",
		"18446744073.709551616SMH", "SMH",
	} {
		_, err := ParseAmount(text)
		require.Error(t, err, text)
	}
}

func FuzzParseAmount(f *testing.F) {
	f.Add("1.5SMH")
	f.Fuzz(func(_ *testing.T, text string) { _, _ = ParseAmount(text) })
}
