package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// isEquipment reports whether an import path names a package for tests or for developers.
func isEquipment(path string) bool {
	return strings.HasSuffix(path, "test") || strings.Contains(path+"/", "/testutil/") ||
		under(path, []string{"testing", "github.com/stretchr/testify", "go.uber.org/goleak", module + "/test"})
}

// The test follows the imports of this repository's files, for all platforms. It does not follow the imports of
// libraries: libp2p's DHT imports package testing.
func TestPrograms_LinkNoTestEquipment(t *testing.T) {
	packages := make(map[string][]goFile)
	for _, f := range sources(t) {
		if !f.isTest() {
			packages[f.dir()] = append(packages[f.dir()], f)
		}
	}
	linked := []string{"cmd/smeshery", "cmd/libpost", "services/operator"}
	for i := 0; i < len(linked); i++ {
		require.NotEmpty(t, packages[linked[i]], "no package %s", linked[i])
		for _, f := range packages[linked[i]] {
			for _, imported := range f.imports() {
				if isEquipment(imported) {
					t.Errorf("%s is in a released program and imports %s; move it to test/", f.path, imported)
				} else if dir, ok := strings.CutPrefix(imported, module+"/"); ok && !slices.Contains(linked, dir) {
					linked = append(linked, dir)
				}
			}
		}
	}
	require.Contains(t, linked, "pkg/hare", "imports must be followed")
}

func TestIsEquipment(t *testing.T) {
	for _, path := range []string{
		"testing", "testing/quick", "net/http/httptest", "github.com/stretchr/testify/require",
		module + "/test/bench", module + "/internal/testutil/vectors", module + "/services/gossip/peertest",
	} {
		require.True(t, isEquipment(path), path)
	}
	require.False(t, isEquipment(module+"/app/testnet"))
}
