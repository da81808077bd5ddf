package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestSpeeds_AreThoseOfPastTasks(t *testing.T) {
	q, ctx := queue(t, patient), t.Context()
	q.smeshes(t, 1, 0, false)
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: unit}, data(1))
	_, err := q.enqueue(ctx, newSample(node(1)))
	require.NoError(t, err)
	q.submitInit(t, 2, contract.PostInitInput{Units: 1}, time.Time{})
	sample := q.takeAll(t, contract.PostCheck, 1, "w:a")[0]
	computing := q.takeAll(t, contract.PostInit, 1, "w:a")[0]
	for _, labels := range []uint64{10, 30} {
		q.clock.Advance(2 * time.Second)
		progress := contract.Heartbeat{ID: computing.ID, Attempt: computing.Attempt, Done: labels, Total: 64}
		_, err := q.Renew(ctx, worker("w").Process(), []contract.Heartbeat{progress})
		require.NoError(t, err)
	}
	require.NoError(t, q.Finish(ctx, done(sample, new(data(1)))))

	samples, err := read.SampleSpeeds(ctx, q.db)
	require.NoError(t, err)
	require.InDelta(t, 64/4, samples[sample.Disk], 0.1)
	for prefix, expected := range map[string]float64{"": 10, "w:": 10, "v:": 0} {
		speed, err := read.InitSpeed(ctx, q.db, prefix)
		require.NoError(t, err)
		require.InDelta(t, expected, speed, 0.1, prefix)
	}
}
