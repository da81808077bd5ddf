//go:build history

package compatibility

import (
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

const root = "../../.."

var working = os.DirFS(root)

var extract = sync.OnceValues(func() (string, error) { return lastRelease("tree") })

func lastRelease(what string) (string, error) {
	cmd := exec.Command(root+"/scripts/last-release", what)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	return strings.TrimSpace(string(out)), err
}

// released returns the files of the last release.
func released(t *testing.T) fs.FS {
	t.Helper()
	dir, err := extract()
	require.NoError(t, err)
	return os.DirFS(dir)
}

func read(t *testing.T, tree fs.FS, path string) string {
	t.Helper()
	text, err := fs.ReadFile(tree, path)
	require.NoError(t, err)
	return string(text)
}

// find returns the paths below app, internal and services that match a pattern, except for test data.
func find(t *testing.T, tree fs.FS, pattern string) (paths []string) {
	t.Helper()
	match := regexp.MustCompile(pattern).MatchString
	for _, top := range []string{"app", "internal", "services"} {
		require.NoError(t, fs.WalkDir(tree, top, func(path string, _ fs.DirEntry, err error) error {
			if match(path) && !strings.Contains(path, "/testdata/") {
				paths = append(paths, path)
			}
			return err
		}))
	}
	require.NotEmpty(t, paths, pattern)
	return paths
}

// Otherwise builds after a release would call themselves older than that release.
func TestVersion_NextIsNotReleased(t *testing.T) {
	version, err := lastRelease("version")
	require.NoError(t, err)
	if strings.Contains(read(t, working, "internal/platform/version/version.go"), `next = "v`+version+`"`) {
		t.Errorf("%s is released; raise the constant next in internal/platform/version", version)
	}
}
