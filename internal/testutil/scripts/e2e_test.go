package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	e2e        = "scripts/e2e"
	suitesFile = "test/e2e/suites.bash"
)

// threeSuites returns a repository whose suite b fails in its middle until the file "mended" exists. The
// suites a and c are short.
func threeSuites(t *testing.T) *repository {
	r := newRepository(t, "e2e")
	r.write(suitesFile, "short_suites=(a c)\n"+
		"suite_a() { ## first\necho a >>ran\n}\n"+
		"suite_b() { ## second\necho b >>ran; test -e mended; true\n}\n"+
		"suite_c() { ## third\necho c >>ran\n}\n")
	return r
}

// ran returns the suites that have started since the last call.
func (r *repository) ran() string {
	text, err := os.ReadFile(filepath.Join(r.dir, "ran"))
	require.NoError(r, err)
	r.write("ran", "")
	return strings.ReplaceAll(string(text), "\n", "")
}

func TestE2E_ContinuesAfterAFailure(t *testing.T) {
	r := threeSuites(t)
	for range 2 {
		out, _, err := r.run(e2e, "run", "a", "b", "c")
		require.Error(t, err)
		require.Equal(t, "abc", r.ran())
		require.Regexp(t, `(?s)a +passed +\d+:\d\d.*b +FAILED.*c +passed.*run: make e2e SUITE='b'\n`+
			`e2e: 2 passed, 1 failed$`, out)
	}
}

func TestE2E_RefusesMissingAndUnknownSuites(t *testing.T) {
	r := threeSuites(t)
	require.Contains(t, r.fails(e2e, "run"), "usage")
	require.Contains(t, r.fails(e2e, "run", "a", "d"), "unknown suite d")
	require.NoFileExists(t, filepath.Join(r.dir, "ran"))
}

func TestE2E_AllResumesOnlyOnTheSameCommit(t *testing.T) {
	r := threeSuites(t)
	r.commit("first")
	r.fails(e2e, "run", "all")
	require.Equal(t, "abc", r.ran())
	r.write("mended", "")
	r.succeeds(e2e, "run", "all")
	require.Equal(t, "b", r.ran())

	r.commit("second")
	r.succeeds(e2e, "run", "all")
	require.Equal(t, "abc", r.ran())
}

func TestE2E_HashSelectsEachShortSuite(t *testing.T) {
	r := threeSuites(t)
	r.env = append(r.env, "PATH="+filepath.Join(r.dir, "bin")+":"+os.Getenv("PATH"))
	for hash, suite := range map[string]string{"ffffffff": "c", "0000000a": "a", "00000008": "a"} {
		r.write("bin/git", "#!/bin/sh\necho "+hash+strings.Repeat("e", 32)+"\n")
		require.Equal(t, suite, r.succeeds(e2e, "select"))
	}
	r.write("bin/git", "#!/bin/sh\nexit 128\n")
	r.fails(e2e, "select")
}

func suitesOfProject(t *testing.T) []string {
	t.Helper()
	return wordsOf(t, suitesFile, `(?m)^suite_(\S+)\(`)
}

// A suite that is not in the list runs neither with SUITE=all nor in CI.
func TestE2E_ListsEachSuiteOfTheProject(t *testing.T) {
	for _, command := range []string{"list", "help"} {
		out, err := exec.CommandContext(t.Context(), filepath.Join(projectRoot, e2e), command).Output()
		require.NoError(t, err)
		require.Subset(t, strings.Fields(string(out)), suitesOfProject(t))
	}
}

func TestSuites_TheShortOnesExist(t *testing.T) {
	require.Subset(t, suitesOfProject(t), wordsOf(t, suitesFile, `(?m)^short_suites=\(([^)]+)\)`))
}

// The tests of these packages skip without the build tag, so only a suite runs them.
func TestSuites_RunEachPackage(t *testing.T) {
	require.Subset(t, wordsOf(t, suitesFile, `\./test/e2e/(\w+)`),
		wordsOf(t, "test/e2e/*/doc.go", `(?m)^package (\w+)`))
}

func TestMakefile_HasFewTargetsAndDescribesEach(t *testing.T) {
	const mostTargets = 35
	targets := wordsOf(t, "Makefile", `(?m)^([a-z][\w-]*):`)
	require.LessOrEqual(t, len(targets), mostTargets)
	require.Equal(t, targets, wordsOf(t, "Makefile", `(?m)^([a-z][\w-]*):.* ## `))
}
