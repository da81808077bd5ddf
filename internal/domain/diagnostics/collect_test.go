package diagnostics

import (
	"context"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

func FuzzCollection_ConfinesAWorker(f *testing.F) {
	f.Add("rack1", "log.txt", compress(make([]byte, 2*maxFile)))
	f.Add("../processes/node", "log.txt", []byte("no gzip"))
	f.Add("..", "log.txt", compress(nil))
	f.Add("", "log.txt", compress(nil))
	f.Add("rack1", "../../status.json", compress(nil))
	f.Fuzz(func(t *testing.T, process, name string, content []byte) {
		c := &collection{files: make(map[string][]byte)}
		c.add(contract.PostWorkerService, contract.DiagnosticFile{Process: process, Name: name, Content: content})
		require.NoError(t, c.sendAll(func(path string, content []byte) error {
			require.True(t, fs.ValidPath(path), path)
			require.Regexp(t, `^workers/[^/]+/\w+\.\w+$`, path)
			require.Less(t, len(content), maxFile+1<<10)
			return nil
		}))
	})
}

func TestCollection_ReportsAProcessThatIsIncomplete(t *testing.T) {
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	c := &collection{files: make(map[string][]byte)}
	for _, s := range sources {
		require.ErrorIs(t, c.awaitComplete(expired), errIncomplete)
		c.add(contract.StateService, contract.DiagnosticFile{Process: "a", Name: s.name})
	}
	require.NoError(t, c.awaitComplete(expired))
}
