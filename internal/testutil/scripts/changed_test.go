package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

const pathsFile = "test/e2e/suites.paths"

// withPaths returns a repository with the project's table of paths, and its first commit.
func withPaths(t *testing.T) (r *repository, base string) {
	table, err := os.ReadFile(filepath.Join(projectRoot, pathsFile))
	require.NoError(t, err)
	r = threeSuites(t)
	r.write(pathsFile, string(table))
	return r, r.commit("")
}

func (r *repository) changed(base string) []string {
	r.Helper()
	return strings.Fields(r.succeeds(e2e, "changed", base))
}

func TestChanged_SelectsTheChecksOfAPath(t *testing.T) {
	needs.Time(t)
	for path, expected := range map[string]string{
		"docs/concepts/signing.md":                         "",
		"pkg/hare/hare_test.go":                            "",
		"pkg/hare/hare.go":                                 "differential byzantine",
		"services/activation/internal/keys/guard/guard.go": "chaos signing system multinode race-services",
	} {
		r, base := withPaths(t)
		require.Empty(t, r.changed(base))
		r.write(path, "new")
		require.Equal(t, strings.Fields(expected), r.changed(base), path)
	}
}

func TestChanged_CountsCommitsAndTheOldNameOfAMovedFile(t *testing.T) {
	r, _ := withPaths(t)
	r.write("pkg/signing/slots.go", "package signing")
	r.succeeds("git", "add", "pkg")
	base := r.commit("first")
	r.succeeds("git", "mv", "pkg/signing/slots.go", "slots.go")
	r.commit("second")
	require.Contains(t, r.changed(base), "chaos")
}

func TestChanged_RefusesAnUnknownBase(t *testing.T) {
	r, _ := withPaths(t)
	require.Contains(t, r.fails(e2e, "changed", "nowhere"), "BASE is 'nowhere'")
}

// After a package has moved, its changes would silently select nothing.
func TestPaths_Exist(t *testing.T) {
	table, err := os.ReadFile(filepath.Join(projectRoot, pathsFile))
	require.NoError(t, err)
	for _, line := range regexp.MustCompile(`(?m)^[a-z].*`).FindAllString(string(table), -1) {
		for _, pathspec := range strings.Fields(line)[1:] {
			if isPattern := strings.Contains(pathspec, "*"); !isPattern {
				_, err := os.Stat(filepath.Join(projectRoot, strings.TrimPrefix(pathspec, ":!")))
				require.NoError(t, err)
			}
		}
	}
}

func TestPaths_NameEachSuite(t *testing.T) {
	named := wordsOf(t, pathsFile, `(?m)^([a-z]\S*)`)
	suites := suitesOfProject(t)
	require.Subset(t, named, suites, "add the paths of the new suite to "+pathsFile)
	require.Subset(t, suites, named)
}
