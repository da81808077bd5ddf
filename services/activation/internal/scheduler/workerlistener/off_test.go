package workerlistener

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/services/activation/internal/config"
)

func TestListener_ThatIsOffReportsTheWorkersWithData(t *testing.T) {
	c := newCluster(t)
	off := New(new(config.Config), Deps{DB: c.db, Log: quiet})
	require.NoError(t, store.Exec(t.Context(), c.db, `
		INSERT INTO enrollments VALUES ('rack/storage', '{}'), ('empty/storage', '{}');
		INSERT INTO post_data (node_id, disk, place) VALUES (sha256('own'), 'a', 'sole:d1')`))
	require.NoError(t, off.Run(t.Context()), "it returns, because no worker that has joined has data")

	require.NoError(t, store.Exec(t.Context(), c.db,
		"INSERT INTO post_data (node_id, disk, place) VALUES (sha256('remote'), 'b', 'rack:d1')"))
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Go(func() error { return off.Run(ctx) })
	isReported := func() bool { return testutil.ToFloat64(off.refusals.WithLabelValues("rack")) > 0 }
	require.Eventually(t, isReported, time.Minute, time.Millisecond)
	require.Equal(t, 1, testutil.CollectAndCount(off.refusals))
}

func TestListener_ThatIsOffCertifiesTheOwnWorker(t *testing.T) {
	cfg := &config.Config{WorkerListener: config.WorkerListener{Dir: t.TempDir(), OwnWorkerCopies: true}}
	require.NoError(t, New(cfg, Deps{Log: quiet}).Open(t.Context()))
	_, err := enrollment.LoadCredentials(cfg.WorkerListener.Dir)
	require.NoError(t, err)
}
