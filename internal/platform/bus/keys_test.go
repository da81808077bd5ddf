package bus_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

func TestKeys_HexadecimalSeed(t *testing.T) {
	write := func(dir string, bytes int) string {
		require.NoError(t, os.MkdirAll(dir, 0o700))
		require.NoError(t,
			os.WriteFile(filepath.Join(dir, "state.nk"), []byte(strings.Repeat("5e", bytes)+"\n"), 0o600))
		return dir
	}
	server := t.TempDir()
	write(filepath.Join(server, "nats-keys"), 32)
	p := natstest.New(t, server)
	runProgram(t, p)

	cfg := bus.Config{Service: contract.StateService, URL: p.URL, Credentials: write(t.TempDir(), 32)}
	c, err := bus.Connect(cfg, bus.Deps{})
	require.NoError(t, err)
	c.Close()

	write(cfg.Credentials, 31)
	_, err = bus.Connect(cfg, bus.Deps{})
	require.ErrorContains(t, err, "64 hexadecimal digits")
}
