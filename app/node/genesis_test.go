package node

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

// FuzzGenesis reads any file as genesis.json. A genesis that was read survives writing and
// reading.
func FuzzGenesis(f *testing.F) {
	f.Add([]byte(`{"GenesisTime":"2023-07-14T08:00:00Z","ExtraData":"x","Accounts":{"b":2,"a":18446744073709551615}}` +
		"\n"))
	f.Add([]byte(`{"GenesisTime":"2026-11-22T17:42:39.000Z","ExtraData":"fastnet","Accounts":null}`))
	f.Add([]byte(`{}`))
	f.Add([]byte(`{"Accounts":{"a":-1}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		dir := t.TempDir()
		path := filepath.Join(dir, genesisFile)
		require.NoError(t, os.WriteFile(path, raw, 0o600))
		first, err := ReadGenesis(dir)
		if err != nil {
			require.ErrorContains(t, err, path)
			require.Equal(t, network.Genesis{}, first)
			return
		}
		if write(path, genesisOf(first)) != nil {
			return // a year that JSON cannot express
		}
		again, err := ReadGenesis(dir)
		require.NoError(t, err)
		require.Empty(t, genesisOf(first).difference(genesisOf(again)))
	})
}
