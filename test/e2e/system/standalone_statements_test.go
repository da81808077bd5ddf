package system

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// maxStatements is what a layer may cost on average, with its share of the epoch's work. docs/benchmarks.md says what
// the statements are for.
const maxStatements = 275

// Postgres itself counts, so BEGIN, COMMIT and each statement of a batch are included. The node has the times of its
// preset. The test reads only its output, since calls of an API would count too.
func TestStandalone_SendsFewStatements(t *testing.T) {
	needs.Suite(t)
	const layers = 10 // an epoch
	s := harness.NewStandalone(t)
	at := slices.Index(s.Args, "--config")
	s.Args = slices.Delete(s.Args, at, at+2)
	s.Start()
	logged := logStatements(t, filepath.Join(s.Dir, "postgres"))
	s.Reach(23)
	s.AwaitOutput("layer 25:")
	before, began := logged(), time.Now()
	for i := range layers {
		s.AwaitOutput(fmt.Sprintf("layer %d:", 26+i))
	}
	// The output is refreshed once in a layer, so its lines can be one layer more or less apart than their layers.
	sent := int(float64(logged()-before) * network.Standalone().LayerDuration.Seconds() / time.Since(began).Seconds())
	t.Logf("%d statements in a layer", sent)
	require.Positive(t, sent)
	require.LessOrEqual(t, sent, maxStatements)
}

// logStatements has the private server in a directory log all statements, and returns a function that counts them.
func logStatements(t *testing.T, dir string) func() int {
	pid, err := os.ReadFile(filepath.Join(dir, "data", "postmaster.pid"))
	require.NoError(t, err)
	socket := strings.Split(string(pid), "\n")[4]
	conn, err := store.Connect(t.Context(), "postgres:///smeshery?user=smeshery&host="+url.QueryEscape(socket))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for _, sql := range []string{"ALTER SYSTEM SET log_statement = 'all'", "SELECT pg_reload_conf()"} {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err)
	}
	return func() int {
		log, err := os.ReadFile(filepath.Join(dir, "log"))
		require.NoError(t, err)
		return len(regexp.MustCompile(`LOG:  (statement:|execute )`).FindAllIndex(log, -1))
	}
}
