package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// output is a buffer that is safe for concurrent use.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// place returns the path of a new data directory. It is short enough for Postgres's socket,
// and accessible for Postgres's user.
func place(t *testing.T) string {
	dir, err := os.MkdirTemp("", "smeshery-cli-")
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o711))
	return filepath.Join(dir, "net")
}

// start runs a command until stop is called, which returns the exit code.
func start(t *testing.T, args ...string) (out *output, stop func() int) {
	ctx, cancel := context.WithCancel(t.Context())
	out = new(output)
	ended := make(chan int, 1)
	go func() { ended <- run(ctx, &env{stdout: out, stderr: out}, args) }()
	return out, func() int {
		cancel()
		return <-ended
	}
}

// withLog prints the output of a node and its log, which shows how far a slow start has come.
type withLog struct{ *output }

func (w withLog) String() string {
	text := w.output.String()
	if path := regexp.MustCompile(`(?m)^logs +(.*)$`).FindStringSubmatch(text); path != nil {
		log, _ := os.ReadFile(path[1])
		text += string(log)
	}
	return text
}

// await may have to wait for a whole first start and a PoST proof, and then for the next status of an idle node.
func await(t *testing.T, out *output, pattern string) []string {
	re := regexp.MustCompile(pattern)
	require.Eventually(t, func() bool { return re.MatchString(out.String()) }, 3*time.Minute,
		20*time.Millisecond, "%s", withLog{out})
	return re.FindStringSubmatch(out.String())
}

func TestStandalone_StartsAndResumes_Integration(t *testing.T) {
	dir := place(t)
	ports := []string{
		"--layer-duration", "5m", "--phase-shift", "40m", // no deadline that a busy machine would miss
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0",
		"--poet-listener", porttest.Reserve(t),
		"--metrics-listener", "127.0.0.1:0", "--data-dir", dir,
	}
	out, stop := start(t, append([]string{"standalone", "--identities", "2"}, ports...)...)
	api := await(t, out, `API +public (127\.0\.0\.1:\d+), private`)[1]
	await(t, out, `identity b [0-9a-f]{8}: `)
	require.Contains(t, out.String(), "first start, genesis")

	reply := new(output)
	code := run(t.Context(), &env{stdout: reply, stderr: reply}, []string{
		"wallet", "balance", "-d", dir,
	})
	require.Zero(t, code, reply)
	require.Regexp(t, `standalone1\w+ +0 SMH +0 SMH +no`, reply.String())
	reply = new(output)
	code = run(t.Context(), &env{stdout: reply, stderr: reply}, []string{
		"wallet", "spawn", "--data-dir", dir, "--api", api,
	})
	require.Equal(t, exitError, code)
	require.NotEmpty(t, reply.String())

	other := new(output)
	require.Equal(t, exitError,
		run(t.Context(), &env{stdout: io.Discard, stderr: other}, append([]string{"standalone"}, ports...)))
	require.Contains(t, other.String(), "another smeshery uses the data directory")

	began := time.Now()
	require.Zero(t, stop(), out)
	require.Less(t, time.Since(began), 10*time.Second)

	out, stop = start(t, append([]string{"standalone"}, ports...)...)
	await(t, out, `identity b [0-9a-f]{8}: `)
	require.Contains(t, out.String(), "resumed, genesis")
	require.Contains(t, out.String(), "identities 2\n")
	require.Eventually(t, func() bool {
		return strings.Count(commandsOf(t, "--data-dir", dir)(exitOK, "identity", "list"), " active ") == 2
	}, time.Minute, 200*time.Millisecond, "a restart is no copy")
	require.Zero(t, stop(), out)
	// Healthy starts and stops log no warning.
	require.NotRegexp(t, `level=(WARN|ERROR)`, logged(t, filepath.Join(dir, "smeshery.log")))

	// A copy of the node halts until the operator confirms that the original has stopped.
	copied := place(t)
	copyOutput, err := exec.Command("cp", "-a", dir, copied).CombinedOutput()
	require.NoError(t, err, string(copyOutput))
	command := commandsOf(t, "--data-dir", copied)
	for _, state := range []string{`halted \(copied\)`, `listening \(confirmed\)|active`} {
		out, stop = start(t, append([]string{"standalone", "--data-dir", copied}, ports[:len(ports)-2]...)...)
		await(t, out, `identity b [0-9a-f]{8}: `)
		require.Regexp(t, state, command(exitOK, "identity", "list"))
		require.Zero(t, stop(), out)
		command(exitOK, "identity", "resume", "--all", "--yes")
	}
}

func logged(t *testing.T, path string) string {
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(raw)
}

func TestParseAmount(t *testing.T) {
	for text, want := range map[string]uint64{
		"0": 0, "7": 7, "18446744073709551615": 1<<64 - 1, "1.5SMH": 1_500_000_000, "0.000000001smh": 1,
		"2 SMH": 2_000_000_000, "18446744073.709551615SMH": 1<<64 - 1,
	} {
		got, err := parseAmount(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{
		"", "-1", "1.5", "x", "1.5.5SMH", "0.0000000001SMH", "18446744073709551616", "1e5SMH", "1/2SMH",
		"18446744073.709551616SMH", "SMH",
	} {
		_, err := parseAmount(text)
		require.Error(t, err, text)
	}
}

func FuzzParseAmount(f *testing.F) {
	f.Add("1.5SMH")
	f.Fuzz(func(_ *testing.T, text string) { _, _ = parseAmount(text) })
}
