package cli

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
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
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
		// The node and the worker share this process, so only one of them gets a CPU profile.
		if filepath.Ext(file.Name) == ".pprof" && !strings.HasSuffix(file.Name, "cpu.pprof") {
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
	dir, workerDir, scratch := place(t), t.TempDir(), t.TempDir()
	address := "http://ada:" + planted + "@127.0.0.1:1/" + planted + "?key=" + planted
	webhook := filepath.Join(scratch, "webhook")
	require.NoError(t, os.WriteFile(webhook, []byte(address), 0o600))
	t.Setenv("CLOUD_CREDENTIAL", planted)
	listener := porttest.Reserve(t)
	out, stop := start(t, "standalone", "--data-dir", dir, "--name", "one", "--log-level", "debug",
		"--layer-duration", "5m", "--phase-shift", "40m", "--poet-listener", porttest.Reserve(t),
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0", "--metrics-listener=",
		"--worker-listener", listener, "--webhook-url-file", webhook, "--remote-k2pow", address)
	await(t, out, `API +public`)

	kubectl := inPod(t, dir)
	token := regexp.MustCompile(`--token[ =](\S+)`).FindStringSubmatch(kubectl(exitOK, "worker invite rack1"))[1]
	_, stopWorker := start(t, "run", "storage-worker", listener, "--token", token, "--data-dir", workerDir,
		"--disk", "d1="+t.TempDir(), "--allow-system-disk", "--metrics-listener=", "--copy-listener=")
	require.Eventually(t, func() bool { return strings.Contains(kubectl(exitOK, "disk list"), "rack1:d1") },
		time.Minute, 200*time.Millisecond)
	kubectl(exitError, "node test-webhook") // its failure is in the audit
	require.Contains(t, kubectl(exitError, "identity backup create"), "the node has no destination for backups")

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
	secrets := append(secretsIn(t, dir), planted, token)
	for _, secret := range append(secrets, secretsIn(t, workerDir)...) {
		for name, content := range files {
			require.False(t, strings.Contains(content, secret), "%s has %q", name, secret)
		}
	}
	stopWorker()
	require.Zero(t, stop(), out)
}

func TestSupportBundle_OfAStoppedNodeHasItsLog(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "support.zip")
	command := commandsOf(t, "--data-dir", dir)
	require.Contains(t, command(exitError, "node", "support-bundle", file), "no node is running")

	line := "start failed: postgres://ada:" + planted + "@db\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "smeshery.log"), []byte(line), 0o600))
	require.Contains(t, command(exitOK, "node", "support-bundle", file), "warning: the state of the node is missing")
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, "start failed: postgres://db\n", unzip(t, string(content))["smeshery.log"])
	require.Contains(t, command(exitError, "node", "support-bundle", file), "exists")
}
