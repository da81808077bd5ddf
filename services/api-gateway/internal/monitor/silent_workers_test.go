package monitor

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/transfer"
)

func firstWorkerStopped(f *mainnetFarm) {
	firstWorkerLost(f)
	worker := f.workers[0]
	worker.Stopped = true
	f.disks[0].Worker = worker.Name
	f.stopped = []activation.Worker{worker}
	f.workers = f.workers[1:]
}

func TestStoppedWorker_IsTheCauseOfItsUnavailableDisk(t *testing.T) {
	s := newStory()
	s.lasting(firstWorkerStopped)
	require.Empty(t, s.status.Problems)
	require.Equal(t, []string{"WorkerLost"}, namesOf(s.status.Notices))
	require.Contains(t, s.status.Notices[0].Detail, "was stopped at")
}

func TestStoppedWorker_IsNoProblemWithoutANeededDisk(t *testing.T) {
	s := newStory()
	s.lasting(func(f *mainnetFarm) {
		stopped := activation.Worker{Seen: midRound.Add(-time.Hour)}
		stopped.Name, stopped.Place, stopped.Stopped = "old-process", "emptied", true
		f.stopped = []activation.Worker{stopped}
	})
	require.Empty(t, s.status.Problems)
}

func TestLostWorker_HasTheResultOfItsProbe(t *testing.T) {
	dial := func(errno syscall.Errno) error { return &net.OpError{Op: "dial", Net: "tcp", Err: errno} }
	for _, c := range []struct {
		reply    transfer.Condition
		err      error
		evidence string
		advice   errclass.Class
	}{
		{err: dial(syscall.ECONNREFUSED), evidence: "connection refused", advice: errclass.WorkerDown},
		{err: dial(syscall.EHOSTUNREACH), evidence: "no route to host", advice: errclass.WorkerUnreachable},
		{err: context.DeadlineExceeded, evidence: "deadline exceeded", advice: errclass.Timeout},
		{err: syscall.EMFILE, evidence: "too many open files", advice: errclass.Silent}, // of the gateway
		{reply: transfer.Condition{Error: "no host", Class: errclass.DNS}, evidence: "no host", advice: errclass.DNS},
		{evidence: "reports no error", advice: errclass.Silent},
	} {
		s := newStory()
		s.lasting(firstWorkerLost, func(f *mainnetFarm) {
			f.probed = probeResults{f.workers[0].Name: describeProbe(c.reply, c.err)}
		})
		require.Equal(t, []string{"WorkerLost"}, namesOf(s.status.Problems))
		require.Contains(t, s.status.Problems[0].Detail, c.evidence)
		require.Equal(t, c.advice.Advice(), s.status.Problems[0].Resolution)
	}
}
