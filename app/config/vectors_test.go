package config

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/network"
)

// asJSON returns a value as canonical JSON.
func asJSON(t *testing.T, v any) string {
	t.Helper()
	raw, err := json.Marshal(v)
	require.NoError(t, err)
	var plain any
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	require.NoError(t, d.Decode(&plain))
	raw, err = json.Marshal(plain)
	require.NoError(t, err)
	return string(raw)
}

// recorded is the machine on which the vectors were made.
var recorded = &Place{Home: "$HOME", Temp: "$TMPDIR", ExeDir: "$EXEDIR", CPUs: 2}

// referenceTable returns the table with go-spacemesh's defaults where Smeshery has chosen others.
// The vectors describe it, so no other default can differ unnoticed.
func referenceTable(t *testing.T) []Setting {
	raw, err := os.ReadFile("testdata/go-spacemesh.tsv")
	require.NoError(t, err)
	rows := Table()
	for _, line := range strings.Split(strings.TrimSpace(string(raw)), "\n")[1:] {
		cells := strings.Split(line, "\t")
		i := slices.IndexFunc(rows, func(s Setting) bool { return s.Path == cells[0] })
		require.NotEqual(t, rows[i].defaults, cells[1:], "%s does not differ", cells[0])
		rows[i].defaults = cells[1:]
	}
	return rows
}

func all(leaf) bool { return true }

func requireFlat(t *testing.T, want map[string]json.RawMessage, s *Settings) {
	t.Helper()
	got := s.flat(all)
	require.NotEmpty(t, want)
	for path, raw := range want {
		if path == "genesis.genesis-time" && string(raw) == `"$NOW"` {
			continue
		}
		require.Equal(t, asJSON(t, raw), asJSON(t, got[path]), path)
		delete(got, path)
	}
	for path := range got {
		absent := strings.HasPrefix(path, "smeshery.") || strings.HasSuffix(path, "-verifying-powflags") ||
			path == "genesis.genesis-time"
		require.True(t, absent, "%s is not in the vectors", path)
	}
}

func TestPresets_MatchVectors(t *testing.T) {
	type vector struct {
		Values map[string]map[string]json.RawMessage
	}
	vectors.Run(t, "api/config_presets", func(t *testing.T, c vector) {
		require.NotEmpty(t, c.Values)
		for _, name := range slices.Sorted(maps.Keys(c.Values)) {
			s, err := defaults(referenceTable(t), name, recorded)
			require.NoError(t, err)
			requireFlat(t, c.Values[name], &s)
		}
	})
}

// go-spacemesh lists the names of presets in random order.
var options = regexp.MustCompile(`options \[[a-z ]*\]`)

func message(text string) string { return options.ReplaceAllString(text, "options") }

func TestResolve_MatchesVectors(t *testing.T) {
	needs.Time(t)
	type vector struct {
		File    json.RawMessage
		Raw     *string `json:"file_raw"`
		Args    []string
		Base    string
		Changed map[string]json.RawMessage
		Genesis string `json:"genesis_id"`
		Golden  string `json:"golden_atx"`
		Invalid string `json:"genesis_validate_error"`
		Error   *struct{ Stage, Message string }
	}
	vectors.Run(t, "api/config_resolve", func(t *testing.T, c vector) {
		file := []byte(c.File)
		if c.Raw != nil {
			file = append([]byte{}, *c.Raw...)
		}
		cfg, _, err := read(Input{File: file, Args: c.Args, Place: recorded}, referenceTable(t), Presets()[1:])
		if c.Error != nil {
			var e *Error
			require.ErrorAs(t, err, &e)
			require.Equal(t, message(c.Error.Message), message(err.Error()))
			require.Equal(t, c.Error.Stage, e.Stage)
			return
		}
		require.NoError(t, err)
		base, err := defaults(referenceTable(t), c.Base, recorded)
		require.NoError(t, err)
		want, got := base.flat(all), cfg.flat(all)
		for path, raw := range c.Changed {
			require.Equal(t, asJSON(t, raw), asJSON(t, got[path]), path)
			delete(want, path)
			delete(got, path)
		}
		require.Equal(t, asJSON(t, want), asJSON(t, got))
		id, golden := cfg.genesis().ID(), cfg.genesis().GoldenATX()
		require.Equal(t, c.Genesis, hex.EncodeToString(id[:]))
		require.Equal(t, c.Golden, hex.EncodeToString(golden[:]))
		if c.Invalid != "" {
			require.EqualError(t, cfg.CheckGenesis(), c.Invalid)
			require.ErrorContains(t, cfg.Check(), c.Invalid)
		} else {
			require.NoError(t, cfg.CheckGenesis())
		}
	})
}

func TestParams_MatchNetworkPresets(t *testing.T) {
	for _, name := range columns[1:] {
		cfg, _, err := Resolve(Input{Preset: name, Optional: true})
		require.NoError(t, err)
		got, err := cfg.Params()
		require.NoError(t, err)
		want, err := network.Preset(name)
		require.NoError(t, err)
		slices.SortFunc(want.Genesis.Accounts, func(a, b network.GenesisAccount) int {
			return strings.Compare(a.Address, b.Address)
		})
		if !want.Genesis.Time.IsZero() {
			require.True(t, want.Genesis.Time.Equal(got.Genesis.Time))
		}
		want.Genesis.Time = got.Genesis.Time
		require.Equal(t, want, got, name)
	}
}
