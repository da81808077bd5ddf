package literal_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/literal"
)

func TestSize(t *testing.T) {
	for text, want := range map[string]uint64{
		"0": 0, "4096": 4096, "1.5GiB": 3 << 29, "  100 MB  ": 100e6, "100mb": 100e6, "2\u00a0TiB": 2 << 40,
		"1,000,000": 1e6, "64Gi": 64 << 30, "010MB": 10e6, "7B": 7,
	} {
		got, err := literal.Size(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for text, advice := range map[string]string{
		"1,5GiB": "write 1.5GiB or 15GiB", "1,000MB": "write 1.000MB or 1000MB", "64G": "write 64GB or 64GiB",
		"100Mb": "such as 100MB", "0.5": "whole number", "1.024": "whole number",
		"": "not a size", "-1MB": "not a size", "1e3": "not a size", "100Mbit": "not a size", "20EiB": "not a size",
	} {
		_, err := literal.Size(text)
		require.ErrorContains(t, err, advice, text)
	}
	rate, err := literal.Rate("100 MB/s")
	require.NoError(t, err)
	require.EqualValues(t, 100e6, rate)
}

func TestSize_Property(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 2000 {
		n := random.Uint64N(1 << 20)
		shift := 1 + random.IntN(4)
		unit := []string{"", " "}[random.IntN(2)] + []string{"B", "KiB", "MiB", "GiB", "TiB"}[shift]
		got, err := literal.Size(fmt.Sprintf("%d.5%s", n, unit))
		require.NoError(t, err)
		require.Equal(t, (2*n+1)<<(10*shift-1), got)

		_, err = literal.Size(fmt.Sprintf("%d,%d%s", n%1000, random.IntN(2000), unit))
		require.ErrorIs(t, err, literal.ErrAmbiguous)
	}
}

func TestTime_Property(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for range 500 {
		zone := time.FixedZone("ABC", (random.IntN(105)-48)*900)
		want := time.Unix(random.Int64N(1<<26)*60, 0).In(zone)
		for _, text := range []string{
			want.Format(time.RFC3339), want.Format("2006-01-02 15:04:05Z07:00"), want.Format("2006-01-02T15:04-0700"),
			want.Format("2006-01-02 15:04:05.000 -0700"), want.String(), want.UTC().Format(time.DateTime + " MST"),
			want.UTC().Format("2006-01-02t15:04:05z"), want.UTC().Format(time.DateTime + "-07"),
		} {
			got, err := literal.Time(text)
			require.NoError(t, err, text)
			require.True(t, want.Equal(got), text)
		}
		_, err := literal.Time(want.Format(time.DateTime))
		require.ErrorIs(t, err, literal.ErrAmbiguous)
	}
	for _, text := range []string{"01/02/2031 10:00Z", "2031-02-30 10:00Z", "2031-01-01 10:00 CST", "2031-01-01"} {
		_, err := literal.Time(text)
		require.Error(t, err, text)
	}
}

func TestCheckOctal_Property(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	for range 2000 {
		n := random.Int64N(1 << random.IntN(50))
		require.NoError(t, literal.CheckOctal(strconv.FormatInt(n, 10)))
		require.NoError(t, literal.CheckOctal(fmt.Sprintf("%#x", n)))
		require.Equal(t, n > 7, literal.CheckOctal(fmt.Sprintf("00%d", n)) != nil, n)
	}
	require.ErrorContains(t, literal.CheckOctal("01000000000000"),
		"write 1000000000000 for the decimal reading, or 68719476736 for the octal one")
	require.ErrorIs(t, literal.CheckFlag("units", "uint32", "010"), literal.ErrAmbiguous)
	require.NoError(t, literal.CheckFlag("name", "string", "010"))
}

// Whatever the standard parsers accept keeps its meaning, or is refused.
func FuzzLiterals(f *testing.F) {
	for _, text := range []string{"1.5GiB", "1,5GiB", "2031-01-01T00:00:00+02:00", "2031-01-01 00:00 +0000", "-0_10"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		size, err := literal.Size(text)
		if want, other := humanize.ParseBytes(text); err == nil && other == nil {
			require.Equal(t, want, size)
		}
		instant, err := literal.Time(text)
		if want, other := time.Parse(time.RFC3339, text); other == nil {
			require.NoError(t, err)
			require.True(t, want.Equal(instant))
		}
		decimal, err := strconv.ParseInt(text, 10, 64)
		if guessed, other := strconv.ParseInt(text, 0, 64); err == nil && other == nil {
			require.Equal(t, decimal != guessed, literal.CheckOctal(text) != nil)
		}
	})
}
