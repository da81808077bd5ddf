package activation

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/network"
)

// keyFileProblems returns the count of each problem of the key directory that the process finds.
func keyFileProblems(board *health.Board) (lost, invalid float64) {
	for _, found := range board.Observe() {
		switch found.Code {
		case health.KeyFileLost:
			lost = found.Value
		case health.KeyFileInvalid:
			invalid = found.Value
		}
	}
	return lost, invalid
}

func TestKeyFiles_AreWatchedAndSavedFromMemory(t *testing.T) {
	dir, keys := identities(t, 4)
	d := newDatabase(t)
	var board health.Board
	w := start(t, network.Fastnet(), func(s *setup) {
		s.deps.Log = health.Attach(slog.New(slog.DiscardHandler), board.Reporter(t.Context(), ""))
		s.use(d)
		s.config.Identities = dir
		s.config.InitKeys = noInitKeys
	})
	before, err := keyfile.Load(dir)
	require.NoError(t, err)
	gateway := connect(t, w.server, contract.APIService)
	_, err = bus.Request(t.Context(), gateway, contract.ExportIdentity(w.cfg.Replica),
		contract.ExportIdentityRequest{Node: keys[3].NodeID()})
	require.NoError(t, err)
	awaitProblems := func(wantLost, wantInvalid float64) {
		d.clock.ElapseUntil(t, renewal, func() bool {
			lost, invalid := keyFileProblems(&board)
			return lost == wantLost && invalid == wantInvalid
		})
	}

	require.NoError(t, os.Remove(filepath.Join(dir, "a.key")))
	require.NoError(t, os.Truncate(filepath.Join(dir, "b.key"), 0))
	require.NoError(t, os.Remove(filepath.Join(dir, "d.key"))) // it is retired
	stray := filepath.Join(dir, "notes.key")
	require.NoError(t, os.WriteFile(stray, []byte("no key"), 0o600))
	awaitProblems(2, 2)

	_, err = bus.Request(t.Context(), gateway, contract.SaveKeys(w.cfg.Replica), contract.None{})
	require.NoError(t, err)
	awaitProblems(0, 1)
	require.NoError(t, os.Remove(stray))
	awaitProblems(0, 0)
	after, err := keyfile.Load(dir)
	require.NoError(t, err)
	require.Equal(t, before[:3], after)

	require.NoError(t, os.Remove(filepath.Join(dir, "a.key")))
	_, err = bus.Request(t.Context(), gateway, contract.AddIdentities(w.cfg.Replica),
		contract.AddIdentitiesRequest{Names: []string{"a.key"}, Create: true})
	require.ErrorContains(t, err, "save-keys", "a new key must not take the name")
}
