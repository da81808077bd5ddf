package node_test

import (
	"bytes"
	"context"
	"log/slog"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
)

// watchedLog calls found when a line has a text.
type watchedLog struct {
	text  string
	found func()
}

func (w watchedLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(w.text)) {
		w.found()
	}
	return len(line), nil
}

// A server in a smart shutdown replies to new clients with 57P03, like one that starts, until its last client leaves.
func TestStart_WaitsWhilePostgresCannotConnectNow(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir := t.TempDir()
	server := storetest.Server(t, dir, map[string]string{"fsync": "off"})
	url := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), url, node.Schemas()...))
	last := storetest.Open(t, url, "")
	out, err := exec.Command("sh", "-c", `kill -TERM "$(head -1 "$0")"`, filepath.Join(dir, "data", "postmaster.pid")).
		CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Eventually(t, func() bool {
		conn, err := store.Connect(t.Context(), url)
		if err == nil {
			_ = conn.Close(t.Context())
		}
		return store.Code(err) == "57P03"
	}, time.Minute, 10*time.Millisecond)

	restart := sync.OnceFunc(func() {
		last.Close()
		server.Stop(t.Context())
		storetest.Server(t, dir, nil)
	})
	n, err := node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, url), Network: network.Fastnet(), Targets: []string{contract.StateService},
		Log: slog.New(slog.NewTextHandler(watchedLog{"57P03", restart}, nil)),
	})
	require.NoError(t, err)
	n.Stop(context.WithoutCancel(t.Context()))
}
