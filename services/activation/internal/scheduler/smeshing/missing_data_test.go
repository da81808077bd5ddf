package smeshing

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

// Data that an identity had is not initialized again because its directory is missing at a start.
// The worker waits until it is available, or an operator requests new data.
func TestLostData_IsWaitedFor(t *testing.T) {
	for name, mend := range map[string]func(t *testing.T, w *process, dir string){
		"mounted again": func(t *testing.T, _ *process, dir string) { require.NoError(t, os.Rename(dir+".gone", dir)) },
		"requested": func(t *testing.T, w *process, _ string) {
			id := w.keys[0].NodeID()
			_, err := w.db.Exec(t.Context(), "INSERT INTO post_data (node_id, reinitialize) VALUES ($1, true)", id[:])
			require.NoError(t, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSite(t, testNetwork(), 1, 300)
			db := newDB(t)
			w := p.start(t, db, nil, nil)
			w.drive(t, func() bool { return w.published(t) == 1 })
			w.stop()
			dir := p.disk.of(p.keys[0].NodeID())
			require.NoError(t, os.Rename(dir, dir+".gone"))
			w = p.start(t, db, nil, nil)
			begun := w.clock.Now()
			w.drive(t, func() bool { return w.clock.Now().Sub(begun) > 3*pollInterval })
			steps, err := read.Steps(t.Context(), db)
			require.NoError(t, err)
			require.Equal(t, read.StepWaitData, steps[0].Step)
			require.Contains(t, steps[0].Message, "none of this node's disks has reported it")
			require.NoDirExists(t, dir)
			mend(t, w, dir)
			w.drive(t, func() bool { return w.published(t) >= 2 })
			w.sane(t)
		})
	}
}
