package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/postcmd"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/post"
)

func postRun(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	code = run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &err}, append([]string{"post"}, args...))
	return code, out.String(), err.String()
}

func TestPost_WholeCycle(t *testing.T) {
	needs.Time(t)
	dir := filepath.Join(t.TempDir(), "data")
	small := []string{"--dir", dir, "--preset", "fastnet"}
	with := func(command string, more ...string) []string {
		return append(append([]string{command}, small...), more...)
	}
	commitment := strings.Repeat("ab", 32)
	code, _, stderr := postRun(t, with("init", "--num-units", "2")...)
	require.Equal(t, exitError, code)
	require.Contains(t, stderr, "--commitment is missing")
	code, stdout, stderr := postRun(t,
		with("init", "--num-units", "2", "--commitment", commitment, "--max-file-size", "2048")...)
	require.Equal(t, exitOK, code, stderr)
	require.Contains(t, stdout, "2 units of 128 labels")
	// Each phase continues from the one before.
	t.Run("init resumes only the same data", func(t *testing.T) {
		code, _, stderr = postRun(t, with("init")...) // all is known, and done
		require.Equal(t, exitOK, code, stderr)
		code, _, stderr = postRun(t, with("init", "--id", commitment)...)
		require.Equal(t, exitError, code)
		require.Contains(t, stderr, "identity is")
		code, _, stderr = postRun(t, with("init", "--commitment", strings.Repeat("cd", 32))...)
		require.Equal(t, exitError, code)
		require.Contains(t, stderr, "bound to ATX")
	})
	t.Run("info describes the data", func(t *testing.T) {
		code, stdout, _ = postRun(t, "info", "--dir", dir, "--json")
		require.Equal(t, exitOK, code)
		var info postcmd.DataInfo
		require.NoError(t, json.Unmarshal([]byte(stdout), &info))
		require.Equal(t, commitment, info.Commitment)
		require.True(t, info.Complete && info.Key)
		require.EqualValues(t, 256, info.OnDisk)
		code, stdout, _ = postRun(t, "info", "--dir", dir)
		require.Equal(t, exitOK, code)
		require.Contains(t, stdout, "complete")
	})
	t.Run("a proof is valid only for its challenge", func(t *testing.T) {
		code, proof, stderr := postRun(t, with("prove", "--challenge", strings.Repeat("07", 32))...)
		require.Equal(t, exitOK, code, stderr)
		file := filepath.Join(t.TempDir(), "proof.json")
		require.NoError(t, os.WriteFile(file, []byte(proof), 0o600))
		code, stdout, stderr = postRun(t, "verify", "--preset", "fastnet", "--proof", file)
		require.Equal(t, exitOK, code, stderr)
		require.Equal(t, "valid\n", stdout)
		var p postcmd.ProofFile
		require.NoError(t, json.Unmarshal([]byte(proof), &p))
		p.Metadata.Challenge[3]++
		raw, err := json.Marshal(p)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(file, raw, 0o600))
		code, stdout, _ = postRun(t, with("verify", "--proof", file)...)
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, "invalid: ")
	})
	t.Run("verify finds a wrong label", func(t *testing.T) {
		code, stdout, stderr = postRun(t, with("verify", "--percent", "100")...)
		require.Equal(t, exitOK, code, stderr)
		require.Contains(t, stdout, "valid: ")
		first := filepath.Join(dir, postdata.FileName(0))
		labels, err := os.ReadFile(first)
		require.NoError(t, err)
		labels[5] ^= 1
		require.NoError(t, os.WriteFile(first, labels, 0o600))
		code, stdout, _ = postRun(t, with("verify", "--percent", "100")...)
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, postdata.FileName(0))
		labels[5] ^= 1
		require.NoError(t, os.WriteFile(first, labels, 0o600))
	})
	t.Run("nonce finds a lost nonce", func(t *testing.T) {
		m, err := postdata.LoadMetadata(postdata.At(dir))
		require.NoError(t, err)
		want := *m.Nonce
		m.Nonce, m.NonceValue = nil, nil
		require.NoError(t, posttest.SaveMetadata(dir, m))
		code, stdout, _ = postRun(t, "info", "--dir", dir)
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, "run post nonce")
		code, stdout, _ = postRun(t, with("verify")...)
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, "run post nonce")
		code, _, stderr = postRun(t, with("nonce")...)
		require.Equal(t, exitOK, code, stderr)
		m, err = postdata.LoadMetadata(postdata.At(dir))
		require.NoError(t, err)
		require.Equal(t, want, *m.Nonce)
	})
	t.Run("reset asks, and keeps the key", func(t *testing.T) {
		code, _, _ = postRun(t, with("reset")...)
		require.Equal(t, exitError, code)
		code, _, stderr = postRun(t, with("reset", "--yes")...)
		require.Equal(t, exitOK, code, stderr)
		require.NoFileExists(t, filepath.Join(dir, post.MetadataFile))
		require.FileExists(t, filepath.Join(dir, "identity.key"))
	})
}

func TestPost_ReportsUsageErrors(t *testing.T) {
	for message, args := range map[string][]string{
		"unknown command \"dance\"": {"dance"},
		"--dir is missing":          {"info"},
		"unexpected argument":       {"info", "--dir", "x", "y"},
		"unknown":                   {"init", "--dir", "x", "--preset", "unknown"},
		"metadata file is missing":  {"prove", "--dir", "nowhere"},
		"--num-units is missing":    {"init", "--dir", "nowhere"},
		"not 32 bytes": {
			"init", "--dir", "nowhere", "--num-units", "4", "--id", "zz", "--commitment", strings.Repeat("ab", 32),
		},
	} {
		t.Run(message, func(t *testing.T) {
			code, _, stderr := postRun(t, args...)
			require.Equal(t, exitError, code, message)
			require.Contains(t, stderr, message)
		})
	}
	code, stdout, _ := postRun(t)
	require.Equal(t, exitOK, code)
	require.Contains(t, stdout, "post prove")
	code, stdout, _ = postRun(t, "prove", "--help")
	require.Equal(t, exitOK, code)
	require.Contains(t, stdout, "--challenge")
}

func TestPostInit_OnDevice(t *testing.T) {
	needs.OpenCL(t)
	id, commitment := strings.Repeat("11", 32), strings.Repeat("ab", 32)
	var labels [][]byte
	for _, provider := range []string{"0", "4294967295"} {
		dir := filepath.Join(t.TempDir(), "data")
		code, stdout, stderr := postRun(t, "init", "--dir", dir, "--preset", "fastnet", "--num-units", "2",
			"--id", id, "--commitment", commitment, "--provider", provider)
		require.Equal(t, exitOK, code, stderr)
		require.Contains(t, stdout, "VRF nonce")
		raw, err := os.ReadFile(filepath.Join(dir, postdata.FileName(0)))
		require.NoError(t, err)
		labels = append(labels, raw)
	}
	require.Equal(t, labels[1], labels[0])

	code, _, stderr := postRun(t, "init", "--dir", t.TempDir(), "--preset", "fastnet", "--num-units", "2",
		"--id", id, "--commitment", commitment, "--provider", "99")
	require.Equal(t, exitError, code)
	require.Contains(t, stderr, "unknown PoST provider 99")
}

func TestPostProviders_ListAndBench(t *testing.T) {
	needs.OpenCL(t)
	code, stdout, stderr := postRun(t, "providers")
	require.Equal(t, exitOK, code, stderr)
	require.Contains(t, stdout, "4294967295  [CPU] smeshery")
	code, stdout, stderr = postRun(t, "providers", "--json")
	require.Equal(t, exitOK, code, stderr)
	var all []provider.Provider
	require.NoError(t, json.Unmarshal([]byte(stdout), &all))
	require.Greater(t, len(all), 1, "PoCL is a device")
	require.Positive(t, all[0].Memory)

	code, stdout, stderr = postRun(t, "bench", "--scrypt-n", "2", "--duration", "1ms", "--json")
	require.Equal(t, exitOK, code, stderr)
	var speeds []postcmd.Speed
	require.NoError(t, json.Unmarshal([]byte(stdout), &speeds))
	require.Len(t, speeds, len(all))
	for _, s := range speeds {
		require.Positive(t, s.Labels, s.Name)
	}
}
