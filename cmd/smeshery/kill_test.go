package main_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// follow starts a replay in a new process group, and returns at the first line of its
// progress for which reached returns true.
func follow(t *testing.T, reached func(cmd *exec.Cmd, line string) bool, args ...string) (*exec.Cmd, *bufio.Scanner) {
	t.Helper()
	cmd := exec.Command("smeshery", append([]string{"network", "replay"}, args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stderr, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	lines := bufio.NewScanner(stderr)
	for lines.Scan() {
		if reached(cmd, lines.Text()) {
			return cmd, lines
		}
	}
	t.Fatalf("the replay exited too early: %v", cmd.Wait())
	return nil, nil
}

var layerLine = regexp.MustCompile(`layer (\d+)/`)

// A replay that is killed at several points resumes without loss.
func TestReplay_ResumesAfterKill(t *testing.T) {
	needs.Suite(t)
	dir := recordings(t)[0]
	data := filepath.Join(t.TempDir(), "data")
	points := map[string]func(*exec.Cmd, string) bool{
		"while the database is created": func(_ *exec.Cmd, line string) bool {
			return strings.Contains(line, "starting the node")
		},
		"while proofs are verified": func(_ *exec.Cmd, line string) bool {
			return strings.Contains(line, "poet_proofs")
		},
		"between layers": func(_ *exec.Cmd, line string) bool { return layerLine.MatchString(line) },
	}
	for _, name := range []string{
		"while the database is created", "while proofs are verified", "between layers", "between layers",
	} {
		t.Log("kill", name)
		cmd, _ := follow(t, points[name], "--data-dir", data, dir)
		require.NoError(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL))
		require.Error(t, cmd.Wait())
	}
	report, code := run(t, "--data-dir", data, dir)
	requireSame(t, dir, report, code)
	require.Greater(t, report.ResumedAfter, report.FirstLayer)
	require.Equal(t, 12, tally(t, report, history.PoetProofs).Known)
	require.Positive(t, tally(t, report, history.ATXs).Known)
}

// A private database that is killed is restarted, without loss.
func TestReplay_DatabaseKilled(t *testing.T) {
	needs.Suite(t)
	dir := recordings(t)[0]
	data := filepath.Join(t.TempDir(), "data")
	killed := false
	cmd, lines := follow(t, func(_ *exec.Cmd, line string) bool {
		killed = layerLine.MatchString(line)
		return killed
	}, "--data-dir", data, dir)
	killDatabase(t, data)
	var last []string
	for lines.Scan() {
		last = append(last, lines.Text())
	}
	require.NoError(t, cmd.Wait(), strings.Join(last, "\n"))
	report, code := run(t, "--data-dir", data, dir)
	requireSame(t, dir, report, code)
	require.Equal(t, report.LastLayer, report.ResumedAfter)
}

func killDatabase(t *testing.T, data string) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(data, "postgres", "data", "postmaster.pid"))
	require.NoError(t, err)
	line, _, _ := strings.Cut(string(raw), "\n")
	pid, err := strconv.Atoi(line)
	require.NoError(t, err)
	require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
}

// A second process on a data directory is refused; the first is not affected.
func TestReplay_SecondProcessRefused(t *testing.T) {
	needs.Suite(t)
	dir := recordings(t)[0]
	data := filepath.Join(t.TempDir(), "data")
	first, lines := follow(t, func(_ *exec.Cmd, line string) bool { return strings.Contains(line, "poet_proofs") },
		"--data-dir", data, dir)
	out, err := exec.Command("smeshery", "network", "replay", "--data-dir", data, dir).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "in use by another smeshery process")
	for lines.Scan() {
	}
	require.NoError(t, first.Wait())
}

// SIGINT stops a replay gracefully.
func TestReplay_Interrupted(t *testing.T) {
	needs.Suite(t)
	dir := recordings(t)[0]
	data := filepath.Join(t.TempDir(), "data")
	cmd, lines := follow(t, func(_ *exec.Cmd, line string) bool { return strings.Contains(line, "poet_proofs") },
		"--data-dir", data, dir)
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	var rest []string
	for lines.Scan() {
		rest = append(rest, lines.Text())
	}
	require.Error(t, cmd.Wait())
	require.Equal(t, 130, cmd.ProcessState.ExitCode(), rest)
	require.Contains(t, strings.Join(rest, "\n"), "run the same command again to resume")
}
