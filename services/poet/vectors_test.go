package poet

import (
	"crypto/ed25519"
	"encoding/base64"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
)

type session struct {
	PoetSeed      vectors.Hex                      `json:"poet_seed"`
	PowChallenge  vectors.Hex                      `json:"pow_challenge"`
	PowDifficulty uint32                           `json:"pow_difficulty"`
	EpochDuration int64                            `json:"epoch_duration_s"`
	CycleGap      int64                            `json:"cycle_gap_s"`
	PhaseShift    int64                            `json:"phase_shift_s"`
	CertifierURL  string                           `json:"certifier_url"`
	CertifierKey  vectors.Hex                      `json:"certifier_pubkey"`
	TrustedKeys   []struct{ Path, Content string } `json:"trusted_keys"`
	MaxMembers    uint64                           `json:"max_round_members"`
	Steps         []struct {
		Name, Method, Path string
		RequestBody        string `json:"request_body"`
		Status             int
		ResponseBody       string `json:"response_body"`
		UpstreamQuirk      bool   `json:"upstream_quirk"`
	}
}

// serve starts the session's server, with its identity in the database.
func (c *session) serve(t *testing.T) (*world, *Service) {
	w := newWorld(t)
	w.cfg.Dir = "" // the round stays open
	w.cfg.Network.LayersPerEpoch, w.cfg.Network.LayerDuration = 1, time.Duration(c.EpochDuration)*time.Second
	w.cfg.Network.Poet.PhaseShift = time.Duration(c.PhaseShift) * time.Second
	w.cfg.Network.Poet.CycleGap = time.Duration(c.CycleGap) * time.Second
	w.cfg.PowDifficulty, w.cfg.MaxMembers = c.PowDifficulty, c.MaxMembers
	w.cfg.CertifierURL = c.CertifierURL
	if len(c.CertifierKey) > 0 {
		w.cfg.CertifierKeyFile = filepath.Join(t.TempDir(), "certifier.pub")
		text := base64.StdEncoding.EncodeToString(c.CertifierKey)
		require.NoError(t, os.WriteFile(w.cfg.CertifierKeyFile, []byte(text), 0o600))
	}
	if c.TrustedKeys != nil {
		w.cfg.CertifierKeys = t.TempDir()
	}
	for _, f := range c.TrustedKeys {
		path := filepath.Join(w.cfg.CertifierKeys, f.Path)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(f.Content), 0o600))
	}
	_, stop := w.start(nil)
	stop()
	_, err := storetest.Open(t, w.url, "poet").Exec(t.Context(), `UPDATE server SET seed = $1, pow_challenge = $2`,
		ed25519.NewKeyFromSeed(c.PoetSeed).Seed(), []byte(c.PowChallenge))
	require.NoError(t, err)
	s, _ := w.start(nil)
	return w, s
}

var (
	roundEnd = regexp.MustCompile(`"roundEnd":"[0-9.]+s"`)
	message  = regexp.MustCompile(`"message":.*`)
)

// TestSubmit_Vectors sends the recorded requests over HTTP to a server.
func TestSubmit_Vectors(t *testing.T) {
	vectors.Run(t, "poet/submit_rest", func(t *testing.T, c session) {
		w, s := c.serve(t)
		for _, step := range c.Steps {
			status, body := w.call(s, step.Method, step.Path, []byte(step.RequestBody))
			got, expected := roundEnd.ReplaceAllString(string(body), `"roundEnd":"<until round end>"`),
				step.ResponseBody
			if step.UpstreamQuirk { // refused here (spec 03 §21 items 1 and 2)
				step.Status, expected = 400, `{"code":3,"message":"invalid challenge","details":[]}`
			}
			if strings.Contains(step.Name, "json") || strings.Contains(expected, "proto:") {
				got, expected = message.ReplaceAllString(got, ""), message.ReplaceAllString(expected, "")
			}
			require.Equal(t, step.Status, status, "%s: %s", step.Name, body)
			require.Equal(t, expected, got, step.Name)
		}
	})
}
