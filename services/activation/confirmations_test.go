package activation

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// stoppedNode is a node with a private Postgres whose operator has confirmed a shrink.
type stoppedNode struct {
	*testing.T
	url, cleanStop string
}

func TestConfirmations_SurviveOnlyACleanStop(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems do not tell a file from its copy")
	}
	for name, happen := range map[string]func(*stoppedNode){
		"restart": func(*stoppedNode) {},
		"crash, or snapshot of the database": func(n *stoppedNode) {
			require.NoError(n, os.Remove(n.cleanStop))
		},
		"copy of the data directory": func(n *stoppedNode) {
			require.NoError(n, exec.CommandContext(n.Context(), "cp", "-a", n.cleanStop, n.cleanStop+".copy").Run())
			require.NoError(n, os.Rename(n.cleanStop+".copy", n.cleanStop))
		},
		"old snapshot of the whole volume": func(n *stoppedNode) {
			require.NoError(n, os.Chtimes(n.cleanStop, time.Time{}, time.Now().Add(-2*time.Hour)))
		},
		"dump": func(n *stoppedNode) { n.url = storetest.Copy(n, n.url) },
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, name == "restart", keepsShrink(t, happen)) })
	}
}

// keepsShrink reports whether a confirmation holds after the node and its Postgres have stopped and started.
func keepsShrink(t *testing.T, whileStopped func(*stoppedNode)) bool {
	keyDir, keys := identities(t, 1)
	id := keys[0].NodeID()
	databaseDir := t.TempDir()
	n := &stoppedNode{t, storetest.URL(t, Schema()), filepath.Join(filepath.Dir(databaseDir), "clean-stop")}
	params := network.Fastnet()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	configure := func(s *setup) {
		s.url = n.url
		s.config.Identities, s.config.InitKeys = keyDir, keyfile.Patterns{"no.key"}
		s.config.DatabaseDir, s.config.ExclusiveID = databaseDir, "node"
	}

	w := start(t, params, configure)
	_, err := bus.Request(t.Context(), w.supervisor, contract.ConfigureIdentity(w.cfg.Replica),
		contract.ConfigureIdentityRequest{Node: id, Options: contract.IdentityOptions{Shrink: true, Deletable: 1}})
	require.NoError(t, err)
	w.stop()
	_, err = w.db.Exec(t.Context(), "UPDATE confirmations_database SET incarnation = incarnation || ', earlier'")
	require.NoError(t, err)
	whileStopped(n)

	w = start(t, params, configure)
	require.NoFileExists(t, n.cleanStop)
	options, err := read.OptionsOf(t.Context(), w.db, id)
	require.NoError(t, err)
	return options.Shrink
}
