package migratecmd

import (
	"io"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestRestoreDump_CreatesTheRolesThatADumpLacks(t *testing.T) {
	needs.Time(t)
	const newestVersion = 0
	programs, err := postgres.FindBinDir(t.Context(), newestVersion)
	require.NoError(t, err)
	f := flags{dir: new(t.TempDir()), dump: filepath.Join(t.TempDir(), "node.dump")}
	original := storetest.URL(t, node.Schemas()...)
	dump := exec.Command(filepath.Join(programs, "pg_dump"), "--format=custom", "--file", f.dump, original)
	out, err := dump.CombinedOutput()
	require.NoError(t, err, "%s", out)

	require.NoError(t, f.restoreDump(t.Context(), io.Discard))
}
