package storage

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
)

// pass lets time pass without any worker, and then ends and deletes the tasks that are due.
func (q *testQueue) pass(t *testing.T, d time.Duration) {
	t.Helper()
	q.clock.Advance(d)
	require.NoError(t, q.Reap(t.Context()))
}

func mainnetTimes() (epoch, gapToEnd time.Duration) {
	n := network.Mainnet()
	c := atx.CalendarOf(&n)
	return c.EpochStart(31).Sub(c.EpochStart(30)), c.PublishEnds(30).Sub(c.RoundEnds(30))
}

func TestReap_RetainsEnoughWithMainnetsTimes(t *testing.T) {
	q, ctx := queue(t, Config{}), t.Context()
	epoch, gapToEnd := mainnetTimes()
	_, e1 := q.Announce(ctx, announcement{Disk: "disk", Copies: copiesOf(data(1), data(2))})
	_, e2 := q.Submit(ctx, contract.PostProve, node(1), challenge(1), gapToEnd, false)
	_, e3 := q.Submit(ctx, contract.PostProve, node(2), challenge(2), gapToEnd, false)
	e4 := q.CheckData(ctx, node(1), &contract.PostCheckInput{PerMillion: 10})
	require.NoError(t, errors.Join(e1, e2, e3, e4))
	result := &contract.PostProveResult{Data: data(1)}
	require.NoError(t, q.Finish(ctx, done(q.takeOne(t, "w", "disk", contract.PostProve), result)))
	require.NoError(t, q.Finish(ctx, q.takeOne(t, "w", "disk", contract.PostCheck).end(contract.TaskFailed, "rot")))

	q.pass(t, gapToEnd-time.Hour)
	again, err := q.Submit(ctx, contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	require.Equal(t, protobuf.MustMarshal(result), again.Result, "a proof is not made twice")
	require.NotNil(t, q.takeOne(t, "w", "disk", contract.PostProve), "a proof that waited for days is still made")

	q.pass(t, epoch)
	q.pass(t, epoch)
	incidents, err := read.Incidents(ctx, q.db, 0)
	require.NoError(t, err)
	require.Equal(t, []string{"rot"}, slicesx.Map(incidents, func(i *read.Incident) string { return i.Text }))
	var proofs int
	require.NoError(t, q.db.QueryRow(ctx, "SELECT count(*) FROM tasks WHERE kind = 'PostProve'").Scan(&proofs))
	require.Zero(t, proofs)
}

// The row of a lost worker is deleted after a day. Its disks must stay a problem until the next gap.
func TestDisks_OfLostWorkerStayWithMainnetsTimes(t *testing.T) {
	q, ctx := queue(t, Config{}), t.Context()
	epoch, _ := mainnetTimes()
	serve := func(name string, stored ...contract.PostData) {
		_, e1 := q.Report(ctx, worker(name), contract.ReportRequest{})
		_, e2 := q.Announce(ctx, announcement{
			Worker: worker(name), Disk: name, Place: name + ":disk", Copies: copiesOf(stored...),
		})
		require.NoError(t, errors.Join(e1, e2))
	}
	q.smeshes(t, 1, 0, false)
	serve("lost", data(1))
	q.pass(t, epoch)
	serve("running")
	disks, err := read.Disks(ctx, q.db, nil)
	require.NoError(t, err)
	require.Len(t, disks, 2)
	require.Equal(t, "lost", disks[0].Place.Worker)
	require.EqualValues(t, 1, disks[0].Identities)
}
