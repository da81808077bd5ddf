package tags

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestParse(t *testing.T) {
	set, err := Parse("rack=7, customer=Acme_1.eu,example.com/tier=")
	require.NoError(t, err)
	require.Equal(t, Set{"rack": "7", "customer": "Acme_1.eu", "example.com/tier": ""}, set)
	require.Equal(t, "customer=Acme_1.eu,example.com/tier=,rack=7", set.String())
	require.Equal(t, Set{"rack": "7", "customer": "Acme_1.eu", "x": "y"},
		Set{"rack": "6", "example.com/tier": "gold", "x": "y"}.With(set))

	var many []string
	for i := range Max + 1 {
		many = append(many, fmt.Sprintf("k%d=v", i))
	}
	for _, text := range []string{
		"", "rack", "=7", "a=1,", "a=1,a=2", "a=b c", "a=Müller", "a=-1", "a==1", "a=b\nc", "A.b/c=1", "a/b/c=1",
		"smeshery.io/set=farm", "a=" + strings.Repeat("x", 64), strings.Repeat("x", 254) + "/a=1",
		strings.Join(many, ","),
	} {
		_, err := Parse(text)
		require.ErrorIs(t, err, ErrInvalid, text)
	}
	_, err = Parse(strings.Join(many[:Max], ","))
	require.NoError(t, err)
}

func TestSelector(t *testing.T) {
	set := Set{"customer": "acme", "rack": "7"}
	for text, want := range map[string]bool{
		"customer=acme": true, "customer==acme": true, "customer=Acme": false, "customer=acm": false,
		"customer=a*": true, "customer=*": true, "tier=*": false, "tier=": true, "rack=": false,
		"customer!=acme": false, "tier!=gold": true, "rack!=": true, "tier!=": false,
		"customer=acme, rack=[5-7]": true, "customer=acme,rack=8": false,
	} {
		selector, err := ParseSelector(text)
		require.NoError(t, err, text)
		require.Equal(t, want, selector.Matches(set), text)
	}
	for _, text := range []string{"=", "a=1,b", "a=[", "a b=1", "a=" + strings.Repeat("*", 1000)} {
		_, err := ParseSelector(text)
		require.ErrorIs(t, err, ErrInvalid, text)
	}
}

func TestHistory_AChangeHoldsOnlyAfterItsTime(t *testing.T) {
	history := History{{"customer", "acme", 10}, {"rack", "7", 10}, {"customer", "bolt", 20}, {"rack", "", 30}}
	require.Equal(t, Set{"customer": "bolt"}, history.Current())
	var set Set
	for until, want := range []string{"", "", "customer=acme,rack=7", "customer=bolt,rack=7", "customer=bolt"} {
		set, history = history.Advance(set, time.UnixMicro(int64(10*until)))
		require.Equal(t, want, set.String())
	}
	require.Empty(t, history)
}

func FuzzHistory(f *testing.F) {
	f.Add("2027-01-02T03:04:05.000006Z customer=acme\n2026-01-02T03:04:05+01:00 rack=\n")
	f.Add("9999-12-31T23:59:59-01:00 a=b")
	f.Fuzz(func(t *testing.T, text string) {
		var history, again History
		if err := history.UnmarshalText([]byte(text)); err != nil {
			require.ErrorIs(t, err, ErrInvalid)
			return
		}
		encoded, err := history.MarshalText()
		require.NoError(t, err)
		require.NoError(t, again.UnmarshalText(encoded))
		require.Equal(t, history, again)
	})
}

func FuzzParse(f *testing.F) {
	f.Add("customer=acme,example.com/rack=")
	f.Fuzz(func(t *testing.T, text string) {
		set, err := Parse(text)
		if err != nil || len(text) > 1000 {
			return
		}
		selector, err := ParseSelector(set.String())
		require.NoError(t, err)
		require.True(t, selector.Matches(Set{}.With(set)))
	})
}
