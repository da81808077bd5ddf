package scripts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func projectFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(projectRoot, name))
	require.NoError(t, err)
	return string(text)
}

// fake replaces programs by a script.
func (r *repository) fake(script string, names ...string) {
	for _, name := range names {
		r.write("bin/"+name, "#!/bin/sh\n"+script+"\n")
	}
	r.env = append(r.env, "PATH="+filepath.Join(r.dir, "bin")+":"+os.Getenv("PATH"))
}

func TestCI_RunsItsSuiteHoweverLateItIs(t *testing.T) {
	r := threeSuites(t)
	r.write(".ci/run", projectFile(t, ".ci/run"))
	r.write(lastRelease, "#!/bin/sh\n")
	r.commit("first")
	r.fake(`echo "make $*"`, "make")
	r.env = append(r.env, "SECONDS=3000") // bash counts from this value
	require.Regexp(t, `make .* test .* e2e SUITE=chart `+r.succeeds(e2e, "select")+"$", r.succeeds(".ci/run"))
}

func TestE2E_RunsASuiteOnce(t *testing.T) {
	r := threeSuites(t)
	r.succeeds(e2e, "run", "a", "c", "a")
	require.Equal(t, "ac", r.ran())
}

// With that variable, the tests in kind only log how long a failover takes.
func TestWorkflows_CheckTheTimeOfAFailover(t *testing.T) {
	for _, name := range []string{"nightly.yml", "checks.yml"} {
		require.NotContains(t, projectFile(t, ".github/workflows/"+name), "BUSY_MACHINE")
	}
}

func TestMake_TestsTheCommands(t *testing.T) {
	r := &repository{T: t, dir: projectRoot, env: os.Environ()}
	require.NotEmpty(t, projectFile(t, "Makefile")) // so that a change of it repeats the test
	require.Contains(t, r.succeeds("make", "--dry-run", "test"), "smeshery/cmd/kubectl-smeshery")
}

func TestLongTests_SelectsWhatShortHasLeftOut(t *testing.T) {
	r := newRepository(t, "long-tests")
	r.env = os.Environ()
	r.write("go.mod", "module example\n")
	const header = "package a\nimport \"testing\"\n"
	require.Contains(t, projectFile(t, "internal/testutil/needs/needs.go"), `Skip("runs only without -short")`)
	r.write("quick/a_test.go", header+`func TestOther(t *testing.T) { t.Skip("runs only with -tags e2e") }`)
	r.write("slow/a_test.go", header+`
func long(t *testing.T) { t.Skip("runs only without -short") }
func TestQuick(t *testing.T) {}
func TestLong(t *testing.T) { long(t) }
func TestMixed(t *testing.T) { t.Run("a long one", long) }`)
	r.write("record", r.succeeds("env", "GOWORK=off", "go", "test", "-vet=off", "-short", "-json", "./..."))
	require.Equal(t, "-run=^(TestLong|TestMixed)$\nexample/slow", r.succeeds("scripts/long-tests", "record"))

	r.write("record", "")
	require.Contains(t, r.fails("scripts/long-tests", "record"), "no test")
}

func TestLintScripts_ChecksOnlyNewFiles(t *testing.T) {
	r := newRepository(t, "lint-scripts")
	r.write("scripts/setup", "#!/bin/sh\n")
	r.write("scripts/old", "#!/bin/sh\necho old\n")
	r.write("scripts/changed.py", "")
	base := r.commit("first")
	r.succeeds("git", "mv", "scripts/old", "scripts/moved")
	r.write("scripts/changed.py", "import os\n")
	r.write("scripts/committed", "#!/usr/bin/env bash\n")
	r.commit("second")
	r.write(".gitignore", "/bin/\n")
	r.write("library.bash", "")
	r.write("tool", "#!/usr/bin/python3 -u\n")
	r.write("notes.txt", "sh\n")

	r.fake(`echo "${0##*/} $*"; test "${0##*/}" != "$FAILING"`, "shellcheck", "flake8", "mypy")
	calls := strings.Split(r.succeeds("scripts/lint-scripts", base), "\n")
	require.Len(t, calls, 3)
	require.Regexp(t, `^shellcheck [-\w]+ scripts/committed library.bash$`, calls[0])
	require.Regexp(t, `^flake8 .* 120 tool$`, calls[1])
	require.Regexp(t, `^mypy .*/mypy tool$`, calls[2])
	for _, linter := range []string{"shellcheck", "flake8", "mypy"} {
		r.fails("env", "FAILING="+linter, "scripts/lint-scripts", base)
	}
	r.fails("scripts/lint-scripts", "no-such-commit")
}
