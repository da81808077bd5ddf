package confinetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// ReplaceLibrary returns the variables for Run with which the loader finds this content for each of the names.
func ReplaceLibrary(t *testing.T, content []byte, names ...string) []string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range names {
		require.NoError(t, atomicfile.Create(filepath.Join(dir, name), content, 0o600))
	}
	return []string{"LD_LIBRARY_PATH=" + dir}
}

// ReadLibrary returns the content of a library that this process has loaded, by the beginning of its name.
func ReadLibrary(t *testing.T, name string) []byte {
	t.Helper()
	process, err := procfs.Self()
	require.NoError(t, err)
	mappings, err := process.ProcMaps()
	require.NoError(t, err)
	for _, mapping := range mappings {
		if strings.HasPrefix(filepath.Base(mapping.Pathname), name) {
			content, err := os.ReadFile(mapping.Pathname)
			require.NoError(t, err)
			return content
		}
	}
	t.Fatalf("%s is not loaded", name)
	return nil
}
