package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// watched has the variable GORACE of each running test.
var watched sync.Map

// watchRaces returns the environment variable with which a process and its children write their data races to files.
// The test fails at its end if there is such a file. An exit code would miss the processes that tests kill.
func watchRaces(t testing.TB) string {
	if variable, ok := watched.Load(t); ok {
		return variable.(string)
	}
	dir := t.TempDir()
	// By default the detector delays each exit by a second, and tests measure how long a stop takes.
	variable := fmt.Sprintf(`GORACE=%s atexit_sleep_ms=0 log_path="%s/race"`, os.Getenv("GORACE"), dir)
	watched.Store(t, variable)
	t.Cleanup(func() {
		watched.Delete(t)
		files, err := os.ReadDir(dir)
		require.NoError(t, err)
		for _, f := range files {
			report, err := os.ReadFile(filepath.Join(dir, f.Name()))
			require.NoError(t, err)
			t.Errorf("the race detector of process %s reported:\n%s", strings.TrimPrefix(f.Name(), "race."), report)
		}
	})
	return variable
}
