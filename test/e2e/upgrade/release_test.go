package upgrade

import (
	"flag"
	"os/exec"
	"testing"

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

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	return harness.OutputOf(t, exec.CommandContext(t.Context(), program, args...))
}
