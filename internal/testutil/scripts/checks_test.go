package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// threeSlices returns a repository whose slice-b fails until the file "mended" exists.
func threeSlices(t *testing.T) *repository {
	r := newRepository(t, "checks")
	r.write("Makefile", "slice-a: ## first\n\techo a >>ran\n"+
		"slice-b: ## second\n\techo b >>ran; test -e mended\n"+
		"slice-c: X = 1\nslice-c: ## third\n\techo c >>ran\n")
	return r
}

// ran returns the slices that have started since the last call.
func (r *repository) ran() string {
	text, err := os.ReadFile(filepath.Join(r.dir, "ran"))
	require.NoError(r, err)
	r.write("ran", "")
	return strings.ReplaceAll(string(text), "\n", "")
}

func TestChecks_RunContinuesAfterAFailure(t *testing.T) {
	r := threeSlices(t)
	for range 2 {
		out, _, err := r.run("scripts/checks", "run", "logs", "slice-a", "slice-b", "slice-c")
		require.Error(t, err)
		require.Equal(t, "abc", r.ran())
		require.Regexp(t, `(?s)slice-a +passed +\d+:\d\d.*slice-b +FAILED.*slice-c +passed.*run: make slice-b\n`+
			`checks: 2 passed, 1 failed, 0 skipped$`, out)
	}
}

func TestChecks_RunRefusesToRunNothing(t *testing.T) {
	require.Contains(t, threeSlices(t).fails("scripts/checks", "run", "slice-a"), "usage")
}

func TestChecks_SummaryNamesTheFailedTests(t *testing.T) {
	r := newRepository(t, "checks")
	r.write("output", "ok  \tgood\t1s\n--- FAIL: TestOne (0.1s)\n    one_test.go:1: why\nFAIL\nFAIL\tbad\t1s\n")
	r.write("Makefile", "tests:\n\t@cat output; false\n")
	out, _, err := r.run("scripts/checks", "run", "logs", "tests")
	require.Error(t, err)
	_, summary, _ := strings.Cut(out, "TARGET")
	require.Contains(t, summary, "\n  --- FAIL: TestOne (0.1s)\n  FAIL\tbad\t1s\nTo repeat")
}

// Each of the two targets blocks on a named pipe until the other one has opened it.
func TestChecks_RunsTargetsSideBySide(t *testing.T) {
	r := newRepository(t, "checks")
	require.NoError(t, syscall.Mkfifo(filepath.Join(r.dir, "fifo"), 0o600))
	r.write("Makefile", "writer:\n\techo x >fifo\nreader:\n\tcat fifo\n")
	require.Contains(t, r.succeeds("scripts/checks", "run", "logs", "writer+reader"), "2 passed, 0 failed")
}

func TestChecks_AllResumesUntilAllHavePassed(t *testing.T) {
	r := threeSlices(t)
	r.fails("scripts/checks", "all")
	require.Equal(t, "abc", r.ran())
	r.write("mended", "")
	require.Contains(t, r.succeeds("scripts/checks", "all"), "3 passed, 0 failed, 0 skipped")
	require.Equal(t, "b", r.ran())

	require.Contains(t, r.succeeds("scripts/checks", "all", "slice-c"), "1 passed, 0 failed, 2 skipped")
	r.succeeds("scripts/checks", "all")
	require.Equal(t, "cab", r.ran())
	require.Contains(t, r.fails("scripts/checks", "all", "slice-d"), "unknown slice slice-d")
}

func slicesOfProject(t *testing.T) []string {
	t.Helper()
	return wordsOf(t, "Makefile", `(?m)^(slice-\S+):.*## `)
}

// A slice that is not in the list runs neither in make test-all nor in CI.
func TestChecks_ListHasEachSliceOfTheProject(t *testing.T) {
	makefile, err := os.ReadFile(filepath.Join(projectRoot, "Makefile"))
	require.NoError(t, err)
	r := newRepository(t, "checks")
	r.write("Makefile", string(makefile))

	listed := strings.Fields(r.succeeds("scripts/checks", "list"))
	require.ElementsMatch(t, slicesOfProject(t), listed)
}

func TestChecks_HashSelectsEachSlice(t *testing.T) {
	r := threeSlices(t)
	r.env = append(r.env, "PATH="+filepath.Join(r.dir, "bin")+":"+os.Getenv("PATH"))
	for hash, slice := range map[string]string{"ffffffff": "slice-a", "0000000a": "slice-b", "00000008": "slice-c"} {
		r.write("bin/git", "#!/bin/sh\necho "+hash+strings.Repeat("e", 32)+"\n")
		require.Equal(t, slice, r.succeeds("scripts/checks", "select"))
	}
	r.write("bin/git", "#!/bin/sh\nexit 128\n")
	r.fails("scripts/checks", "select")
}

func TestHelp_DescribesEachSlice(t *testing.T) {
	help, err := exec.CommandContext(t.Context(), "make", "--directory", projectRoot, "help").Output()
	require.NoError(t, err)
	require.Subset(t, strings.Fields(string(help)), slicesOfProject(t))
}
