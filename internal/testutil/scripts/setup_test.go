package scripts

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// programs are shell scripts by the names of the programs that they replace. An empty one is not installed.
type programs map[string]string

// bareDebian has Go and root, and none of the packages.
var bareDebian = programs{
	"go": `[ "$1" != env ] || echo gcc`, "id": "echo 0", "apt-get": `echo "$*" >>apt.log`,
	"gcc": "", "postgres": "", "sudo": "", "ls": "exit 2", "ldconfig": "true", "dpkg-query": "exit 1",
	"install": "true", "systemctl": "true",
}

// complete is what running needs.
var complete = programs{"gcc": "true", "postgres": "true", "ldconfig": "echo ' librandomx.so.0 (libc6,x86-64)'"}

// machine returns a repository whose scripts find only the programs of bareDebian, with changes.
func machine(t *testing.T, changes ...programs) *repository {
	t.Helper()
	r, all := newRepository(t, "setup"), maps.Clone(bareDebian)
	for _, c := range changes {
		maps.Copy(all, c)
	}
	for name, script := range all {
		if script != "" {
			r.write("bin/"+name, "#!/bin/sh\n"+script+"\n")
		}
	}
	for _, name := range []string{"bash", "dirname", "env", "sed"} {
		path, err := exec.LookPath(name)
		require.NoError(t, err)
		require.NoError(t, os.Symlink(path, filepath.Join(r.dir, "bin", name)))
	}
	r.env = []string{"PATH=" + filepath.Join(r.dir, "bin")}
	return r
}

// installed returns the packages that apt-get was asked for.
func (r *repository) installed() string {
	log, _ := os.ReadFile(filepath.Join(r.dir, "apt.log"))
	if m := regexp.MustCompile(`--no-install-recommends (.*)`).FindSubmatch(log); m != nil {
		return string(m[1])
	}
	return ""
}

func TestSetup_InstallsOnlyWhatIsMissing(t *testing.T) {
	r := machine(t)
	r.succeeds("scripts/setup")
	require.Equal(t, "gcc libc6-dev postgresql librandomx-dev ca-certificates", r.installed())

	r = machine(t, complete, programs{
		"dpkg-query": `[ "$4" != prometheus ] && echo install ok installed`, "id": "echo 1000", "sudo": `"$@"`,
	})
	r.succeeds("scripts/setup", "jq", "prometheus")
	require.Equal(t, "prometheus", r.installed())
}

func TestSetup_ListsWhatItCannotInstall(t *testing.T) {
	const command = "apt-get install --no-install-recommends gcc libc6-dev postgresql librandomx-dev " +
		"ca-certificates"
	for reason, changes := range map[string][]programs{
		"there is no apt-get": {{"apt-get": "", "dpkg-query": ""}},
		"cannot become root":  {{"id": "echo 1000"}, {"id": "echo 1000", "sudo": "exit 1"}},
		"apt-get failed":      {{"apt-get": "exit 100"}},
	} {
		for _, c := range changes {
			r := machine(t, c)
			message := r.fails("scripts/setup")
			require.Regexp(t, `(?s)`+reason+`.*- a C compiler.*- the server programs of PostgreSQL.*- RandomX`, message)
			require.Equal(t, reason != "there is no apt-get", regexp.MustCompile(command+"$").MatchString(message))
			require.Empty(t, r.installed())
		}
	}
	require.Contains(t, machine(t, programs{"go": ""}).fails("scripts/setup"), "install Go")
}

// After the user has installed that list, no package manager and no root is needed.
func TestSetup_AcceptsAnotherDistribution(t *testing.T) {
	other := programs{"apt-get": "", "dpkg-query": "", "id": "echo 1000"}
	stdout, stderr, err := machine(t, complete, other).run("scripts/setup")
	require.NoError(t, err)
	require.Empty(t, stdout+stderr)

	r := machine(t, complete, other, programs{"ldconfig": "true"})
	require.NotContains(t, r.fails("scripts/setup"), "PostgreSQL")
	r.write("lib/librandomx.so", "")
	r.env = append(r.env, "LD_LIBRARY_PATH=/nowhere:"+filepath.Join(r.dir, "lib"))
	_, stderr, err = r.run("scripts/setup", "jq")
	require.NoError(t, err)
	require.Contains(t, stderr, "yourself: jq")
}

func TestMake_RunAndTestInstallNoTools(t *testing.T) {
	r := &repository{T: t, dir: projectRoot, env: []string{"PATH=" + os.Getenv("PATH")}}
	_, err := os.ReadFile(filepath.Join(r.dir, "Makefile")) // so that a change of it repeats the test
	require.NoError(t, err)
	for _, targets := range [][]string{{"run"}, {"test"}, {"test-integration"}} {
		commands := r.succeeds(append([]string{"make", "--dry-run"}, targets...)...)
		calls := regexp.MustCompile(`scripts/setup.*`).FindAllString(commands, -1)
		require.Equal(t, []string{"scripts/setup"}, calls, targets)
	}
}
