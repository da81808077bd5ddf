package harness

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// Patch replaces a text that occurs once in a source file. File is relative to the root of the repository.
type Patch struct{ File, Old, New string }

// BuildPatched returns the path of a smeshery with patches. A suite removes a protection in this way, to show that its
// checker notices the damage. The shipped binary needs no switch for that, and the working tree stays as it is.
func BuildPatched(t *testing.T, patches []Patch) string {
	t.Helper()
	path, err := build(module, "./cmd/smeshery", "-overlay", Overlay(t, patches))
	require.NoError(t, err)
	return path
}

// Overlay returns a file for go build -overlay. It fails the test if the code of a patch has changed.
func Overlay(t *testing.T, patches []Patch) string {
	t.Helper()
	root, err := moduleDir(module)
	require.NoError(t, err)
	patched := make(map[string]string)
	for _, patch := range patches {
		original := filepath.Join(root, patch.File)
		source, hasEarlierPatch := patched[original]
		if !hasEarlierPatch {
			source = original
			patched[original] = filepath.Join(t.TempDir(), filepath.Base(original))
		}
		raw, err := os.ReadFile(source)
		require.NoError(t, err, "the code has moved; update the patch")
		code := string(raw)
		require.Equal(t, 1, strings.Count(code, patch.Old),
			"%s must contain %q once; update the patch, so that it removes the same protection", patch.File, patch.Old)
		code = strings.Replace(code, patch.Old, patch.New, 1)
		require.NoError(t, atomicfile.Replace(patched[original], []byte(code), 0o600))
	}
	raw, err := json.Marshal(map[string]any{"Replace": patched})
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, atomicfile.Replace(path, raw, 0o600))
	return path
}

// CommandOf is Command for any binary, such as the result of BuildPatched.
func CommandOf(t testing.TB, binary string, args ...string) *exec.Cmd {
	return command(t, binary, args)
}
