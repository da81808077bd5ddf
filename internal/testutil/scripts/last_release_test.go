package scripts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const lastRelease = "scripts/last-release"

// commit commits a changelog, and returns the hash.
func (r *repository) commit(changelog string) string {
	r.Helper()
	r.write("CHANGELOG.md", changelog)
	r.succeeds("git", "init", "--quiet")
	r.succeeds("git", "add", "CHANGELOG.md", "scripts")
	r.succeeds("git", "-c", "user.name=A", "-c", "user.email=a@example.org", "commit", "--message", "Change")
	return r.succeeds("git", "rev-parse", "HEAD")
}

func entry(version, commit string) string {
	return "## " + version + " - 2027-01-31\n\nCommit: `" + commit + "`\n"
}

// lastChangelog returns the changelog in the tree of the last release.
func (r *repository) lastChangelog() string {
	r.Helper()
	text, err := os.ReadFile(filepath.Join(r.succeeds(lastRelease, "tree"), "CHANGELOG.md"))
	require.NoError(r, err)
	return string(text)
}

func TestLastRelease_FollowsTheChangelog(t *testing.T) {
	r := newRepository(t, "last-release")
	const uncommitted = "## 1.1.0 - 2027-01-31\n"
	first := r.commit(uncommitted)

	// The commit of a release does not have its own hash, and is compared with the release before.
	changelog := "## 1.2.0 - 2027-02-28\n\n" + entry("1.1.0", first)
	second := r.commit(changelog)
	require.Equal(t, "1.1.0", r.succeeds(lastRelease, "version"))
	require.Equal(t, first, r.succeeds(lastRelease, "commit"))
	require.Equal(t, uncommitted, r.lastChangelog())

	r.commit("## Unreleased\n\n" + entry("1.2.0", second) + entry("1.1.0", first))
	require.Equal(t, "1.2.0", r.succeeds(lastRelease, "version"))
	require.Equal(t, changelog, r.lastChangelog())
	require.Empty(t, r.succeeds("git", "status", "--porcelain", "--untracked-files=no"))
}

// HEAD must never stand in for a release that cannot be found.
func TestLastRelease_ExplainsWhatIsMissing(t *testing.T) {
	r := newRepository(t, "last-release")
	first := r.commit("")
	r.commit(entry("1.1.0", first))
	shallow := &repository{T: t, dir: t.TempDir(), env: r.env}
	r.succeeds("git", "clone", "--depth=1", "file://"+r.dir, shallow.dir)
	require.Contains(t, shallow.fails(lastRelease, "tree"), "git fetch --unshallow")
	require.NoError(t, os.RemoveAll(filepath.Join(shallow.dir, ".git")))
	require.Contains(t, shallow.fails(lastRelease, "tree"), "use a clone")

	for changelog, message := range map[string]string{
		entry("1.1.0", strings.Repeat("1", 40)): "the history lacks release 1.1.0",
		entry("1.1.0", first[:12]):              "expected 40 digits",
		entry("v1.1", first):                    "expected a heading",
		"## 1.1.0 - 2027-01-31\n":               "names the commit of no release",
	} {
		r.write("CHANGELOG.md", changelog)
		require.Contains(t, r.fails(lastRelease, "commit"), message)
	}
}
