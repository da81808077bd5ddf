package certifier

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/post"
)

// proof is a recorded one, with its parameters.
type proof struct {
	N             uint64         `json:"scrypt_n"`
	LabelsPerUnit vectors.Uint64 `json:"labels_per_unit"`
	MinNumUnits   uint32         `json:"min_num_units"`
	MaxNumUnits   uint32         `json:"max_num_units"`
	K1, K2        uint32
	NodeID        vectors.Hex `json:"node_id"`
	PowDifficulty vectors.Hex `json:"pow_difficulty"`
	ProofJSON     string      `json:"proof_json"`
	MetadataJSON  string      `json:"metadata_json"`
}

// file is a configuration in the format of the existing certifier.
func (p *proof) file(seed []byte) string {
	return strings.NewReplacer("KEY", base64.StdEncoding.EncodeToString(seed),
		"DIFFICULTY", hex.EncodeToString(p.PowDifficulty)).Replace(`
listen: "127.0.0.1:0"
signing_key: "KEY"
certificate_expiration: 2w
post_cfg: {k1: 26, k2: 37, pow_difficulty: "DIFFICULTY"}
init_cfg: {min_num_units: 1, max_num_units: 9, labels_per_unit: 256, scrypt: {n: 2, r: 1, p: 1}}
limits: {max_pending_requests: 1, max_concurrent_requests: 1}
`)
}

func recorded(t *testing.T) proof {
	var file struct{ Cases []proof }
	vectors.Load(t, "post/proofs", &file)
	for _, p := range file.Cases {
		if p.ProofJSON != "" && p.N < 100 {
			return p
		}
	}
	t.Fatal("no proof in the vectors")
	return proof{}
}

// certifier serves with the parameters of the recorded proof.
func certifier(t *testing.T, p *proof, verify func(*post.Task) error) (ed25519.PublicKey, http.Handler) {
	seed := make([]byte, ed25519.SeedSize)
	s, err := Parse("config.yml", []byte(p.file(seed)))
	require.NoError(t, err)
	cfg, err := s.Config()
	require.NoError(t, err)
	require.Equal(t, 14*24*time.Hour, cfg.Expiration)
	if verify == nil {
		params, err := s.Params()
		require.NoError(t, err)
		params.K1, params.K2, params.LabelsPerUnit, params.Scrypt.N = p.K1, p.K2, uint64(p.LabelsPerUnit), p.N
		params.MinNumUnits, params.MaxNumUnits = p.MinNumUnits, p.MaxNumUnits
		pow, err := randomx.New(randomx.Config{Key: []byte(post.PowKey), VMs: 1, InitCores: 1})
		require.NoError(t, err)
		t.Cleanup(pow.Close)
		v, err := post.NewVerifier(params, pow, 1)
		require.NoError(t, err)
		verify = v.Verify
	}
	c := New(cfg, Deps{
		Verify: verify, Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry(), Now: time.Now,
		Params: post.Params{K2: p.K2, LabelsPerUnit: uint64(p.LabelsPerUnit)},
	})
	return cfg.Key().Public().(ed25519.PublicKey), c.Handler()
}

func post1(h http.Handler, kind, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodPost, rest.CertifyPath, strings.NewReader(body))
	r.Header.Set("Content-Type", kind)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestCertifier_RecordedProof(t *testing.T) {
	p := recorded(t)
	key, h := certifier(t, &p, nil)
	valid := `{"proof":` + p.ProofJSON + `,"metadata":` + p.MetadataJSON + `}`
	w := post1(h, "application/json", valid)
	require.Equal(t, http.StatusOK, w.Code, w.Body)
	signed, err := rest.ParseCertified(w.Body.Bytes(), key, p.NodeID.Array32(), time.Now())
	require.NoError(t, err)
	require.NotEmpty(t, signed.Data)
	_, err = rest.ParseCertified(w.Body.Bytes(), key, p.NodeID.Array32(), time.Now().Add(15*24*time.Hour))
	require.Error(t, err, "it expires")

	other := strings.Replace(valid, `"nonce":`, `"nonce":1`, 1)
	for _, c := range []struct {
		kind, body string
		status     int
	}{
		{"application/json", other, http.StatusForbidden},
		{"text/plain", valid, http.StatusUnsupportedMediaType},
		{"application/json", "{", http.StatusBadRequest},
		{"application/json", "{}", http.StatusUnprocessableEntity},
		{"application/json", strings.Replace(valid, `"pow"`, `"work"`, 1), http.StatusUnprocessableEntity},
		{"application/json", valid + strings.Repeat(" ", 1024), http.StatusRequestEntityTooLarge},
	} {
		w := post1(h, c.kind, c.body)
		require.Equal(t, c.status, w.Code, w.Body)
	}
}

func TestCertifier_LimitsRequests(t *testing.T) {
	p := recorded(t)
	began, end := make(chan struct{}), make(chan struct{})
	_, h := certifier(t, &p, func(*post.Task) error {
		began <- struct{}{}
		<-end
		return nil
	})
	server := httptest.NewServer(h)
	defer server.Close()
	statuses := make(chan int, 3)
	request := func() {
		r, err := http.Post(server.URL+rest.CertifyPath,
			"application/json", strings.NewReader(`{"proof":`+p.ProofJSON+`,"metadata":`+p.MetadataJSON+`}`))
		if err == nil {
			_, _ = io.Copy(io.Discard, r.Body)
			_ = r.Body.Close()
			statuses <- r.StatusCode
		}
	}
	for range 3 {
		go request() // one is verified, one waits
	}
	<-began
	require.Equal(t, http.StatusTooManyRequests, <-statuses)
	end <- struct{}{}
	<-began
	end <- struct{}{}
	require.Equal(t, []int{http.StatusOK, http.StatusOK}, []int{<-statuses, <-statuses})
}

func TestCertifier_OneAddressBlocksNoOther(t *testing.T) {
	p := recorded(t)
	valid := `{"proof":` + p.ProofJSON + `,"metadata":` + p.MetadataJSON + `}`
	synctest.Test(t, func(t *testing.T) {
		end := make(chan struct{})
		h := New(Config{
			Key:    func() ed25519.PrivateKey { return ed25519.NewKeyFromSeed(make([]byte, 32)) },
			Limits: Limits{Concurrent: 1, Pending: 10, Body: 1024},
		}, Deps{Verify: func(*post.Task) error { <-end; return nil }, Now: time.Now}).Handler()
		send := func(from string, body io.Reader) *httptest.ResponseRecorder {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, rest.CertifyPath, body)
			r.RemoteAddr = from + ":1"
			r.Header.Set("Content-Type", "application/json")
			go h.ServeHTTP(w, r)
			synctest.Wait()
			return w
		}
		silent, never := io.Pipe()
		defer never.Close()
		for range 20 {
			send("192.0.2.1", silent)
			send("192.0.2.1", strings.NewReader(valid))
		}
		other := send("192.0.2.2", strings.NewReader(valid))
		close(end)
		synctest.Wait()
		require.Contains(t, other.Body.String(), "signature")
	})
}

func TestCertifier_RefusesWeakProofs(t *testing.T) {
	for name, weaken := range map[string]func(*post.Proof){
		"repeated indices": func(proof *post.Proof) { clear(proof.Indices) },
		"top byte":         func(proof *post.Proof) { proof.Pow |= 1 << 56 },
	} {
		p := recorded(t)
		var weak post.Proof
		require.NoError(t, json.Unmarshal([]byte(p.ProofJSON), &weak))
		weaken(&weak)
		raw, err := json.Marshal(&weak)
		require.NoError(t, err)
		_, h := certifier(t, &p, func(*post.Task) error { return nil })
		w := post1(h, "application/json", `{"proof":`+string(raw)+`,"metadata":`+p.MetadataJSON+`}`)
		require.Equal(t, http.StatusForbidden, w.Code, name)
	}
}

func TestSettings_NameWhatIsWrong(t *testing.T) {
	p := recorded(t)
	good := p.file(make([]byte, ed25519.SeedSize))
	for text, change := range map[string][2]string{
		"listen is missing":                      {`listen: "127.0.0.1:0"`, ""},
		"limits.max_pending_requests is missing": {"max_pending_requests: 1, ", ""},
		"has invalid keys: other":                {"certificate_expiration", "other"},
		`randomx_mode: "Slow"`:                   {"certificate_expiration: 2w", "randomx_mode: Slow"},
	} {
		_, err := Parse("config.yml", []byte(strings.Replace(good, change[0], change[1], 1)))
		require.ErrorContains(t, err, text)
	}
	t.Setenv("CERTIFIER_LISTEN", "127.0.0.1:9")
	s, err := Parse("config.yml", []byte(good))
	require.NoError(t, err)
	require.Equal(t, "127.0.0.1:9", s.Listen)
	for text, want := range map[string]time.Duration{
		"2w": 336 * time.Hour, "1day 12h": 36 * time.Hour, "90m": 90 * time.Minute,
	} {
		got, err := duration(text)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	for _, text := range []string{"w", "2 weeks ago", "", "-1h"} {
		_, err := duration(text)
		require.Error(t, err, text)
	}
}

func TestCertifier_FollowsItsKeyFile(t *testing.T) {
	p := recorded(t)
	path := filepath.Join(t.TempDir(), "certifier.key")
	t.Setenv("CERTIFIER_SIGNING_KEY_FILE", path)
	rotate := func() ed25519.PublicKey {
		public, private, err := ed25519.GenerateKey(nil)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(path, keyfile.FormatSeed(private), 0o600))
		return public
	}
	first := rotate()
	s, err := Parse("config.yml", []byte(p.file(nil)))
	require.NoError(t, err)
	cfg, err := s.Config()
	require.NoError(t, err)
	handler := New(cfg, Deps{
		Verify: func(*post.Task) error { return nil }, Registry: prometheus.NewRegistry(), Now: time.Now,
		Params: post.Params{K2: p.K2, LabelsPerUnit: uint64(p.LabelsPerUnit)},
	}).Handler()
	signsWith := func(key ed25519.PublicKey) {
		reply := post1(handler, "application/json", `{"proof":`+p.ProofJSON+`,"metadata":`+p.MetadataJSON+`}`)
		_, err := rest.ParseCertified(reply.Body.Bytes(), key, p.NodeID.Array32(), time.Now())
		require.NoError(t, err)
	}
	signsWith(first)
	require.NoError(t, os.Truncate(path, 0))
	signsWith(first)
	signsWith(rotate())
}
