package upgrade

import (
	"context"
	"flag"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

var lastProgram = flag.String("last-release", "", "`path` of the smeshery of the last release")

func lastRelease(t *testing.T) string {
	t.Helper()
	if *lastProgram == "" {
		t.Skip("needs -last-release; use make e2e SUITE=upgrade")
	}
	return *lastProgram
}

// isBreaking reports whether the upgrade from the last release stops all services, and has no way back.
func isBreaking(t *testing.T) bool {
	t.Helper()
	printed := run(t, lastRelease(t), "version") // such as "smeshery v0.2.0"
	version := strings.TrimPrefix(strings.Fields(printed)[1], "v")
	upgrade := run(t, "../../../scripts/last-release", "upgrade", version)
	return strings.TrimSpace(upgrade) == "breaking"
}

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	return harness.OutputOf(t, exec.CommandContext(t.Context(), program, args...))
}

// requireRefusal runs the last release, which must exit by itself with a reason.
func requireRefusal(t *testing.T, reason string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, lastRelease(t), args...).CombinedOutput()
	require.NoError(t, ctx.Err(), "the last release keeps running: %s", out)
	require.Error(t, err, "%s", out)
	require.Contains(t, string(out), reason)
}
