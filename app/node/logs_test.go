package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
)

// Every module of go-spacemesh has packages here, and they exist.
func TestLogModules_AreThoseOfGoSpacemesh(t *testing.T) {
	modules := node.LogModules()
	for _, name := range config.LogModules() {
		require.NotEmpty(t, modules[name], name)
	}
	for name, paths := range modules {
		for _, path := range paths {
			dir := filepath.Join("../..", strings.TrimPrefix(path, "github.com/smeshery/smeshery/"))
			files, err := os.ReadDir(dir)
			require.NoError(t, err, name)
			require.NotEmpty(t, files)
		}
	}
}

func TestLogging_SetsLevelsOfModules(t *testing.T) {
	cfg, _, err := config.Resolve(config.Input{
		File: []byte(`{"logging":{"hare":"debug","mesh":"error","trtl":"warn"}}`),
	})
	require.NoError(t, err)
	require.Equal(t, []config.LogLevel{
		{Module: "mesh", Level: "error"}, {Module: "trtl", Level: "warn"}, {Module: "hare", Level: "debug"},
	}, cfg.LogLevels())
	require.Empty(t, cfg.Ignored())

	_, _, err = config.Resolve(config.Input{File: []byte(`{"logging":{"nonsense":"debug"}}`)})
	require.ErrorContains(t, err, "'logging' has invalid keys: nonsense; expected app, atxBuilder, ")
}
