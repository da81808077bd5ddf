package p2p

import (
	"bytes"
	"log/slog"
	"testing"

	golog "github.com/ipfs/go-log/v2"
	"github.com/libp2p/go-libp2p/gologshim"
	"github.com/stretchr/testify/require"
)

// Libraries log with the host's logger, one level lower, and the DHT's do as well.
func TestLogLibraries(t *testing.T) {
	var out bytes.Buffer
	logLibraries(slog.New(slog.NewTextHandler(&out, nil)).With("service", "gossip"), slog.LevelInfo)
	t.Cleanup(func() { logLibraries(slog.New(slog.DiscardHandler), slog.LevelInfo) })
	for name, log := range map[string]func(){
		"host":  func() { gologshim.Logger("host").Error("failed", "peer", 1) },
		"table": func() { golog.Logger("table").With("peer", 1).Errorw("failed") },
	} {
		out.Reset()
		log()
		for _, part := range []string{"level=WARN", "msg=failed", "service=gossip", "logger=" + name, "peer=1"} {
			require.Contains(t, out.String(), part)
		}
	}
	out.Reset()
	gologshim.Logger("other").Warn("retried")
	golog.Logger("other").Warn("retried")
	require.Empty(t, out.String())
}

// What is below the level is not even logged for developers.
func TestLogLibraries_FromALevelOn(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	t.Cleanup(func() { logLibraries(slog.New(slog.DiscardHandler), slog.LevelInfo) })
	logLibraries(log, slog.LevelDebug)
	table := golog.Logger("level of a table")
	for level, want := range map[slog.Level]int{
		slog.LevelDebug: 6, slog.LevelInfo: 4, slog.LevelWarn: 2, slog.LevelError: 0,
	} {
		out.Reset()
		logLibraries(log, level)
		host := gologshim.Logger("level " + level.String()) // it has the handler of its first record
		host.Debug("x")
		host.Info("x")
		host.Warn("x")
		table.Debug("x")
		table.Info("x")
		table.Warn("x")
		require.Equal(t, want, bytes.Count(out.Bytes(), []byte("level=DEBUG")), level)
	}
}
