package commands

import (
	"archive/zip"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// planted is a part of each secret that the test gives to the node.
const planted = "hunter2"

// unzip returns the files of a support bundle by their names, with the profiles decompressed.
func unzip(t *testing.T, content string) map[string]string {
	archive, err := zip.NewReader(strings.NewReader(content), int64(len(content)))
	require.NoError(t, err)
	files := make(map[string]string)
	for _, file := range archive.File {
		r, err := file.Open()
		require.NoError(t, err)
		if filepath.Ext(file.Name) == ".pprof" {
			r, err = gzip.NewReader(r)
			require.NoError(t, err, file.Name)
		}
		raw, err := io.ReadAll(r)
		require.NoError(t, err)
		require.NotContains(t, files, file.Name)
		files[file.Name] = string(raw)
	}
	return files
}

// secretsIn returns the beginnings of the keys, tokens and certificates in a directory, in their usual encodings. The
// second half of an identity's key is public.
func secretsIn(t *testing.T, dir string) (secrets []string) {
	secretFile := regexp.MustCompile(`\.(key|token|pem)$|secret|keys\.json|password|pgpass`)
	word := regexp.MustCompile(`([\w+/]{24})[\w+/]*`)
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !secretFile.MatchString(entry.Name()) {
			return nil //nolint:nilerr // Postgres deletes files while the walk runs
		}
		content, err := os.ReadFile(path)
		for _, match := range word.FindAllStringSubmatch(string(content), -1) {
			secrets = append(secrets, match[1])
			if raw, err := hex.DecodeString(match[1]); err == nil {
				secrets = append(secrets, string(raw), base64.StdEncoding.EncodeToString(raw))
			}
		}
		return err
	}))
	require.NotEmpty(t, secrets, dir)
	return secrets
}

func TestSupportBundle_HasEveryProcessAndNoSecret(t *testing.T) {
	needs.Time(t)
	address := "http://ada:" + planted + "@127.0.0.1:1/" + planted + "?key=" + planted
	webhook := filepath.Join(t.TempDir(), "webhook")
	require.NoError(t, os.WriteFile(webhook, []byte(address), 0o600))
	t.Setenv("CLOUD_CREDENTIAL", planted)
	node, worker, token := startFarm(t, "--name", "one", "--log-level", "debug",
		"--webhook-url-file", webhook, "--remote-k2pow", address)
	kubectl := throughKubectl(t, node.Dir)
	kubectl(exitError, "node test-webhook") // its failure is in the audit
	require.Contains(t, kubectl(exitError, "identity backup create"), "the node has no backup destination")

	files := unzip(t, kubectl(exitOK, "node support-bundle -"))
	require.Empty(t, files["missing.txt"])
	require.Contains(t, files["status.json"], "standalone")
	require.Contains(t, files["audit.json"], "ada (kubectl)")
	require.Contains(t, files["processes/one/settings.json"], "http://127.0.0.1:1/REDACTED")
	require.Contains(t, files["processes/one/log.txt"], "action ended")
	for _, process := range []string{"processes/one/", "workers/rack1/"} {
		for name, text := range map[string]string{
			"version.txt": "commit", "settings.json": "layer-duration", "log.txt": "level=INFO",
			"metrics.txt": "go_goroutines", "heap.pprof": "inuse_space", "goroutine.pprof": "runtime.gopark",
		} {
			require.Contains(t, files[process+name], text, process+name)
		}
		require.NotEmpty(t, files[process+"cpu.pprof"])
	}
	secrets := append(secretsIn(t, node.Dir), planted, token)
	for _, secret := range append(secrets, secretsIn(t, worker.Dir)...) {
		for name, content := range files {
			require.False(t, strings.Contains(content, secret), "%s has %q", name, secret)
		}
	}
	worker.Kill()
	node.Interrupt()
}

func TestSupportBundle_OfAStoppedNodeHasItsLog(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "support.zip")
	cli := harness.CLI{T: t, DataDir: dir}
	require.Contains(t, cli.Refused("node", "support-bundle", file), "no node is running")

	line := "start failed: postgres://ada:" + planted + "@db\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "smeshery.log"), []byte(line), 0o600))
	require.Contains(t, cli.Run("node", "support-bundle", file), "warning: the node's state is missing")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, "start failed: postgres://db\n", unzip(t, string(content))["smeshery.log"])
	require.Contains(t, cli.Refused("node", "support-bundle", file), "exists")
}
