package main_test

import (
	"context"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// An external database replaces the private one, and belongs to one network, too.
func TestReplay_ExternalDatabase(t *testing.T) {
	needs.Suite(t)
	all := recordings(t)
	url := storetest.URL(t)
	out, err := exec.Command("smeshery", "node", "migrate", "--database", url).CombinedOutput()
	require.NoError(t, err, string(out))
	require.Contains(t, string(out), "schema consensus is up to date")
	url = storetest.Services(t, url)
	dir := all[len(all)-1]
	report, code := run(t, "--database", url, dir)
	requireSame(t, dir, report, code)
	report, code = run(t, "--database", url, dir)
	requireSame(t, dir, report, code)
	require.Equal(t, report.LastLayer, report.ResumedAfter)
	out, err = exec.Command("smeshery", "network", "replay", "--database", url, all[0]).CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, "another (network|genesis)", string(out))
}

var waitingLine = regexp.MustCompile(`waiting since \d+s: [a-z]+ .*: (internal|unavailable)`)

// If an external database becomes unavailable, the replay reports that, waits, and resumes.
func TestReplay_ExternalDatabaseUnavailable(t *testing.T) {
	needs.Suite(t)
	dir, data := recordings(t)[0], t.TempDir()
	server := storetest.Server(t, data, nil)
	admin := server.URL(server.Database())
	out, err := exec.Command("smeshery", "node", "migrate", "--database", admin).CombinedOutput()
	require.NoError(t, err, string(out))
	url := storetest.Services(t, admin)
	cmd, lines := follow(t, func(_ *exec.Cmd, line string) bool { return layerLine.MatchString(line) },
		"--database", url, dir)
	server.Stop(context.Background())
	var rest []string
	waited := false
	for lines.Scan() {
		rest = append(rest, lines.Text())
		if !waited && waitingLine.MatchString(lines.Text()) {
			waited = true
			again := storetest.Server(t, data, nil)
			require.Equal(t, admin, again.URL(again.Database()))
		}
	}
	require.NoError(t, cmd.Wait(), strings.Join(rest, "\n"))
	require.True(t, waited, strings.Join(rest, "\n"))
	require.NotContains(t, strings.Join(rest, "\n"), "resuming after layer", "it must be the same run")
	report, code := run(t, "--database", url, dir)
	requireSame(t, dir, report, code)
	require.Equal(t, report.LastLayer, report.ResumedAfter)
}
