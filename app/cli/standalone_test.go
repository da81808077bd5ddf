package cli

import (
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

func TestStandalone_StartsAndResumes(t *testing.T) {
	needs.Time(t)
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
	code := run(t.Context(), &terminal.UI{Stdout: reply, Stderr: reply}, []string{
		"wallet", "balance", "-d", dir,
	})
	require.Zero(t, code, reply)
	require.Regexp(t, `standalone1\w+ +0 SMH +0 SMH +no`, reply.String())
	reply = new(output)
	code = run(t.Context(), &terminal.UI{Stdout: reply, Stderr: reply}, []string{
		"wallet", "spawn", "--data-dir", dir, "--api", api,
	})
	require.Equal(t, exitError, code)
	require.NotEmpty(t, reply.String())

	other := new(output)
	require.Equal(t, exitError,
		run(t.Context(), &terminal.UI{Stdout: io.Discard, Stderr: other}, append([]string{"standalone"}, ports...)))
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

	t.Run("a copy halts until the operator confirms that the original has stopped", func(t *testing.T) {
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
	})
}
