package postworker

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestCopyRate_AlsoBoundsPartsThatAreLargerThanIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &disk{copyRate: rate.NewLimiter(rate.Inf, 0)}
		timeFor := func(bytes int) float64 {
			began := time.Now()
			require.NoError(t, d.awaitCopyRate(t.Context(), bytes))
			return time.Since(began).Seconds()
		}
		d.limitCopies(1000)
		const burstSeconds = 1
		require.InDelta(t, 10, timeFor(10_000), burstSeconds)
		require.InDelta(t, 10, timeFor(10_000), 0.01)
		d.limitCopies(0)
		require.Zero(t, timeFor(10_000))
	})
}

func TestCopy_WaitsForASourceThatIsNotMounted(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	move := initTask(1, 1, 2)
	move.SourceDisk, move.SourceDir = "unmounted", t.TempDir()
	w.mustEnd(t, move, contract.TaskRetry)
	require.NoDirExists(t, filepath.Join(w.dir, node(1).String()))
}

func TestSource_LacksLabelsOnlyIfItsDirectoryIsThere(t *testing.T) {
	w, dir := start(t, t.TempDir(), nil), t.TempDir()
	<-w.queue.announced
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	source := &ownCopy{disk: w.disks.list()[0], dir: postdata.At(dir), node: node(1), scheduler: w.deps.Scheduler}
	read := func() error { return source.ReadLabels(t.Context(), 1, 0, make([]byte, post.LabelSize)) }
	require.NoError(t, read())

	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(1))))
	require.ErrorIs(t, read(), os.ErrNotExist)
	require.NotErrorIs(t, read(), postdata.ErrUnreachable)

	require.NoError(t, os.RemoveAll(dir))
	require.ErrorIs(t, read(), postdata.ErrUnreachable)
}
