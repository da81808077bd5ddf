package bootstrap

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/bootstrap/internal/db"
)

func TestServe_LimitsEachAddressButNotItsBeacon(t *testing.T) {
	const rate = 1 << 20
	file := filepath.Join(t.TempDir(), CheckpointName)
	require.NoError(t, os.WriteFile(file, make([]byte, rate), 0o600))
	synctest.Test(t, func(t *testing.T) {
		s, err := New(Config{BootstrapServer: settings.BootstrapServer{
			BootstrapListener: ":0", BootstrapBandwidth: rate, CheckpointFile: file,
		}}, Deps{Registry: prometheus.NewRegistry(), Now: time.Now})
		require.NoError(t, err)
		s.documents.Store(&map[string]db.Document{"beacon": {Epoch: 2, Kind: bootstrap.BeaconOnly}})
		get := func(from, name string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/"+name, nil)
			r.RemoteAddr = from + ":1"
			s.serve(w, r)
			return w.Body.Len()
		}
		var greedy sync.WaitGroup
		began := time.Now()
		for range 11 {
			greedy.Go(func() { get("192.0.2.1", CheckpointName) })
		}
		synctest.Wait()
		require.Positive(t, get("192.0.2.1", "beacon"))
		require.Equal(t, rate, get("192.0.2.2", CheckpointName))
		require.Zero(t, time.Since(began))
		greedy.Wait()
		require.InDelta(t, 10, time.Since(began).Seconds(), 0.1)
		for range 3 * rate / requestBytes {
			get("192.0.2.3", "missing")
		}
		require.InDelta(t, 12, time.Since(began).Seconds(), 0.1)
	})
}

func TestNew_RequiresTheKeyOfTheURL(t *testing.T) {
	key, file := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), filepath.Join(t.TempDir(), KeyName)
	require.NoError(t, os.WriteFile(file, keyfile.FormatSeed(key), 0o600))
	cfg := Config{URL: bootstrap.WithKey("http://a.example", make([]byte, ed25519.PublicKeySize))}
	for path, text := range map[string]string{"": "missing", file: "a different key"} {
		cfg.BootstrapListener, cfg.BootstrapKeyFile = ":0", path
		_, err := New(cfg, Deps{})
		require.ErrorContains(t, err, text)
	}
}

func TestServe_SignsWithBothKeysDuringARotation(t *testing.T) {
	const base = "http://a.example"
	oldPublic, oldKey, _ := ed25519.GenerateKey(nil)
	newPublic, newKey, _ := ed25519.GenerateKey(nil)
	file := filepath.Join(t.TempDir(), KeyName)
	writeKeys := func(keys ...ed25519.PrivateKey) {
		var lines []byte
		for _, key := range keys {
			lines = fmt.Appendf(lines, "%s\n", keyfile.FormatSeed(key))
		}
		require.NoError(t, os.WriteFile(file, lines, 0o600))
	}
	writeKeys(oldKey)
	cfg := Config{URL: bootstrap.WithKey(base, oldPublic), BootstrapServer: settings.BootstrapServer{
		BootstrapListener: ":0", BootstrapBandwidth: 1 << 20, BootstrapKeyFile: file,
	}}
	s, err := New(cfg, Deps{Registry: prometheus.NewRegistry(), Now: time.Now})
	require.NoError(t, err)
	name := bootstrap.Name(2, bootstrap.BeaconOnly)
	s.documents.Store(&map[string]db.Document{name: {Epoch: 2, Kind: bootstrap.BeaconOnly, Beacon: wire.Beacon{1}}})
	verify := func(url string, key ed25519.PublicKey) error {
		w := httptest.NewRecorder()
		s.serve(w, httptest.NewRequest(http.MethodGet, url+"/"+name, nil))
		document, err := bootstrap.Read(w.Body, bootstrap.Version, func(*bootstrap.Document) {})
		require.NoError(t, err)
		return document.Verify(key, name)
	}
	newURL := bootstrap.WithKey(base, newPublic)
	require.ErrorIs(t, verify(newURL, newPublic), bootstrap.ErrSignature)

	writeKeys(newKey, oldKey)
	require.NoError(t, verify(newURL, newPublic))
	require.NoError(t, verify(cfg.URL, oldPublic))
	require.NoError(t, verify(base, oldPublic), "a proxy has removed the key from the path")

	writeKeys()
	require.NoError(t, verify(newURL, newPublic), "an invalid file changes nothing")
}
