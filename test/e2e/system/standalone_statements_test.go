package system

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// maxStatements is what a layer may cost on average, with its share of the epoch's work. Most statements are for the
// signing records, the leases and the outbox.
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
	logged := logStatements(t, s)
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

// logStatements has the private server of a node log all statements, and returns a function that counts them.
func logStatements(t *testing.T, s *harness.Node) func() int {
	conn := s.Database()
	for _, sql := range []string{"ALTER SYSTEM SET log_statement = 'all'", "SELECT pg_reload_conf()"} {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err)
	}
	return func() int {
		log, err := os.ReadFile(filepath.Join(s.Dir, "postgres", "log"))
		require.NoError(t, err)
		return len(regexp.MustCompile(`LOG:  (statement:|execute )`).FindAllIndex(log, -1))
	}
}
