package bus_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// deliver runs a server until it has delivered a new message. It returns those that came before.
func deliver(t *testing.T, dir string) (before []string) {
	s, err := bus.StartServer(bus.ServerConfig{Name: "test", StoreDir: dir})
	require.NoError(t, err)
	t.Cleanup(s.Stop)
	owner := connect(t, s, contract.ActivationService)
	put := func(body string) {
		out, err := contract.GossipOut(contract.TopicATX).Outgoing([]byte(body))
		require.NoError(t, err)
		messages := []bus.StreamMessage{{ID: body, Outgoing: out}}
		require.NoError(t, errors.Join(owner.Publish(context.Background(), messages)...))
	}
	t.Cleanup(func() { put("waiting") }) // after the consumer has ended
	put(t.Name())
	for got := consume(t, connect(t, s, contract.GossipService), contract.TopicATX); ; {
		select {
		case body := <-got:
			if body == t.Name() {
				return before
			}
			before = append(before, body)
		case <-time.After(10 * time.Second):
			t.Fatal("no message was delivered")
		}
	}
}

func zeroed(b []byte) []byte { return make([]byte, len(b)) }

func TestServer_StartsWithAZeroedStream(t *testing.T) {
	startDamaged(t, contract.GossipOutStream, map[string]func([]byte) []byte{"zeroed": zeroed})
}

func TestServer_StartsWithAnyFileDamaged(t *testing.T) {
	needs.Time(t)
	startDamaged(t, "", map[string]func([]byte) []byte{
		"zeroed":  zeroed,
		"empty":   func([]byte) []byte { return nil },
		"cut":     func(b []byte) []byte { return b[:len(b)/2] },
		"garbage": func(b []byte) []byte { return bytes.Repeat([]byte{0xa5}, len(b)) },
	})
}

// startDamaged starts a server with each damage to each file whose path contains a text.
func startDamaged(t *testing.T, inPath string, damages map[string]func([]byte) []byte) {
	healthy := t.TempDir()
	t.Run("healthy", func(t *testing.T) { deliver(t, healthy) })
	require.NoError(t, fs.WalkDir(os.DirFS(healthy), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !strings.Contains(path, inPath) {
			return err
		}
		content, err := os.ReadFile(filepath.Join(healthy, path))
		for name, damage := range damages {
			t.Run(path+" "+name, func(t *testing.T) {
				dir := t.TempDir()
				require.NoError(t, os.CopyFS(dir, os.DirFS(healthy)))
				require.NoError(t, os.WriteFile(filepath.Join(dir, path), damage(content), 0o600))
				before := deliver(t, dir)
				if strings.Contains(path, "/obs/") {
					require.Contains(t, before, "waiting")
				}
			})
		}
		return err
	}))
}
