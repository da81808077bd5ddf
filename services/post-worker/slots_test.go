package postworker

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

var maxJobs = contract.PostHide.Traits().MaxJobs

// endlessProof reads until it is cancelled.
type endlessProof struct {
	postdata.Work
	reads chan struct{}
}

func (endlessProof) Missing(uint32) []uint32 { return nil }

func (p endlessProof) Read(ctx context.Context, _ *postdata.Turn) (bool, error) {
	close(p.reads)
	<-ctx.Done()
	return false, ctx.Err()
}

// beginProof occupies the device of a worker's first disk.
func beginProof(t *testing.T, s *Service) (end func()) {
	t.Helper()
	s.awaitDisks(t.Context())
	ctx, cancel := context.WithCancel(t.Context())
	proof := endlessProof{reads: make(chan struct{})}
	onDevice := postdata.Job{Devices: map[string]uint64{s.disks.list()[0].device(): 1}, Nonces: 16}
	var running sync.WaitGroup
	running.Go(func() { _, _ = s.deps.Scheduler.Run(ctx, onDevice, proof) })
	t.Cleanup(running.Wait)
	<-proof.reads
	return cancel
}

func workerWithDevices(devices ...string) *Service {
	s := &Service{cfg: Config{Inits: 1, Kinds: contract.TaskKinds()}, disks: new(diskSet), running: newRunning()}
	s.deps.Scheduler = postdata.NewScheduler(1)
	for _, device := range devices {
		s.disks.add(&disk{lastScan: &scan{status: contract.DiskStatus{Device: device}}})
	}
	return s
}

func TestOffer_HasTheDisksOfFreeDevices(t *testing.T) {
	s := workerWithDevices("sda", "sda", "sdb")
	disks := s.disks.list()
	onFirst := &job{mount: mount{disk: disks[0]}, task: new(contract.Task)}
	var kinds []contract.TaskKind
	for _, l := range newLanes(contract.TaskKinds()) {
		if l.perDevice > 0 {
			kinds = append(kinds, l.kind)
			free := s.offerOf(l, []*job{onFirst, onFirst}[:l.perDevice])
			require.Equal(t, disks[2:], free.disks)
			require.EqualValues(t, 1, free.request.Max)
		}
	}
	require.ElementsMatch(t, kinds, []contract.TaskKind{
		contract.PostDelete, contract.PostCheck, contract.PostRepair, contract.PostHide, contract.PostChecksum,
	})
}

type busySource struct{ postdata.Supplier }

func (busySource) ReadLabels(context.Context, uint64, uint64, []byte) error { return postdata.ErrBusy }

func TestOffer_ACopyThatWaitsFreesItsDisks(t *testing.T) {
	s := workerWithDevices("sda")
	l := newLanes([]contract.TaskKind{contract.PostInit})[0]
	copying := &job{lane: l, task: &contract.Task{WithoutEngine: true, SourceDisk: "from", Disk: "to"}}
	request := func(others ...*job) contract.AcquireRequest { return s.offerOf(l, append(others, copying)).request }
	require.False(t, request().WithoutEngine)
	require.True(t, request(&job{task: new(contract.Task)}).WithoutEngine)
	require.Equal(t, []string{"from", "to"}, request().Copying)

	source := s.beginCopy(t.Context(), copying, busySource{})
	source.target.Await(t.Context())
	require.ErrorIs(t, source.ReadLabels(t.Context(), 0, 0, nil), postdata.ErrBusy)
	require.Equal(t, []string{"from"}, request().Copying)
	s.beginCopy(t.Context(), copying, nil).target.Await(t.Context()) // the turn is free

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := (&gapEngine{ctx: ended, job: copying, slot: semaphore.NewWeighted(1)}).Labels(post.LabelJob{}, nil)
	require.ErrorIs(t, err, context.Canceled)
	require.Empty(t, request().Copying)
}

func TestCopy_ThatIsAbandonedLeavesItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it fails if the second copy blocks
		s, copying := workerWithDevices("sda"), &job{task: new(contract.Task)}
		hanging, abandon := context.WithCancel(t.Context())
		s.beginCopy(hanging, copying, nil).target.Await(hanging)
		abandon()
		s.beginCopy(t.Context(), copying, nil).target.Await(t.Context())
	})
}

func TestOffer_AnOperatorsCheckLeavesItsDeviceToSamples(t *testing.T) {
	s := workerWithDevices("sda", "sda", "sdb")
	disks := s.disks.list()
	input := protobuf.MustMarshal(&contract.PostCheckInput{PerMillion: 10})
	check := &job{mount: mount{disk: disks[0]}, task: &contract.Task{Kind: contract.PostCheck, Input: input}}
	free := s.offerOf(&lane{kind: contract.PostCheck, maxJobs: maxJobs, perDevice: 1}, []*job{check})
	require.Equal(t, disks, free.disks)
	require.Len(t, free.request.Checking, 2)
}

func TestHide_OnManyDisksMakesFewRequests(t *testing.T) {
	s := &Service{cfg: Config{Heartbeat: time.Second}, running: newRunning()}
	require.Equal(t, time.Second, s.verdictPause())
	for id := range uint64(maxJobs) {
		s.running.add(&job{task: &contract.Task{ID: id, Kind: contract.PostHide}})
	}
	require.LessOrEqual(t, float64(maxJobs)/s.verdictPause().Seconds(), 20.0)
}
