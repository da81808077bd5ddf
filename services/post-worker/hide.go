package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxSilentHeartbeats is how long files stay hidden without a reply. A node that is out of reach could not ask for them
// if a proof needed them. It is long enough for a restart of the node, because a verification takes hours.
const maxSilentHeartbeats = 300

var errNoVerdict = errors.New("the node has not said whether the files may stay hidden")

// hide keeps the files of an unused copy out of reach while the queue has the used copy verified. The files stay hidden
// only as long as this job runs, so every end of it puts them back.
func (s *Service) hide(ctx context.Context, j *job) (protobuf.Message, error) {
	var in contract.PostHideInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("hide: input: %w", err)
	}
	if err := s.checkWritable(ctx, j); err != nil && !in.OnlyCompares {
		return nil, err
	}
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("hide: %w", err)
	}
	result := &contract.PostData{Node: j.task.Node}
	reply, err := s.askNextStep(ctx, j, contract.HiddenRequest{})
	if err != nil {
		return nil, &retryError{error: err, after: min(s.cfg.Retry, 5*time.Second)}
	}
	if reply.Step != contract.StayHidden {
		return result, nil
	}
	_, err = s.inDir(ctx, j, dir, func(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
		j.chore.Await(ctx)
		cfg := s.checksumConfig(j, in.Challenge)
		cfg.Suspects = in.Suspects
		if in.OnlyCompares {
			return nil, s.compareIn(ctx, j, dir, cfg)
		}
		return nil, s.hideIn(ctx, j, dir, cfg)
	})
	switch {
	case errors.Is(err, postdata.ErrLocked), errors.Is(err, errNoVerdict):
		return nil, &retryError{error: err, after: s.cfg.Retry}
	case err != nil:
		return nil, cmp.Or(s.checkMounted(ctx, j), fmt.Errorf("hide %s: %w", dir, err))
	}
	return result, nil
}

func (s *Service) askNextStep(ctx context.Context, j *job, r contract.HiddenRequest) (contract.HiddenReply, error) {
	r.Task = j.task.ID
	r.Attempt = j.attempt.Load()
	return s.deps.Queue.ReportHidden(ctx, s.worker, r)
}

// beginHiding leaves an identity out of the announcements, until a scan has begun after the call of end.
func (d *disk) beginHiding(id wire.NodeID) (end func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hiding[id]++
	return func() {
		d.mu.Lock()
		d.outdated[id] = true
		d.hiding[id]--
		if d.hiding[id] == 0 {
			delete(d.hiding, id)
		}
		d.mu.Unlock()
		d.requestScan()
	}
}

func (d *disk) isHiding(id wire.NodeID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hiding[id] > 0
}

// compareIn sends the checksums of a directory that cannot be changed.
func (s *Service) compareIn(ctx context.Context, j *job, dir postdata.Dir, cfg postdata.ChecksumConfig) error {
	sum := func(ctx context.Context, cfg postdata.ChecksumConfig) (postdata.Checksums, error) {
		return postdata.SumReadable(ctx, dir, cfg)
	}
	_, err := s.awaitVerdict(ctx, j, &unusedReader{sum: sum, cfg: cfg})
	return err
}

// hideIn hides the files of a directory, and then deletes them or puts them back, as the queue says.
func (s *Service) hideIn(ctx context.Context, j *job, dir postdata.Dir, cfg postdata.ChecksumConfig) (err error) {
	defer j.disk.beginHiding(j.task.Node)()
	hidden, err := postdata.Hide(dir)
	if err != nil {
		return err
	}
	deleted := false
	defer func() {
		err = errors.Join(err, hidden.Close())
		if deleted { // Close still needs the directory
			j.disk.removeEmptyDir(ctx, j.task.Node, dir)
		}
	}()
	if owner := hidden.Metadata().NodeID; owner != j.task.Node {
		return fmt.Errorf("%w: it belongs to %s, expected %s", ErrOtherIdentity, owner, j.task.Node)
	}
	verdict, err := s.awaitVerdict(ctx, j, &unusedReader{sum: hidden.Sum, cfg: cfg})
	if err != nil || verdict.Step != contract.DeleteHidden {
		return err
	}
	if err := hidden.Delete(verdict.Deletable); err != nil {
		return err
	}
	s.deps.Log.Warn("spare PoST data deleted", "smesher", j.task.Node, "dir", dir)
	deleted = true
	return nil
}

// unusedReader reads an unused copy in the background.
type unusedReader struct {
	sum func(context.Context, postdata.ChecksumConfig) (postdata.Checksums, error)
	cfg postdata.ChecksumConfig
	// unsentListing and checksums are nil until they are known. hasNews ends the pause before the next request.
	unsentListing, checksums atomic.Pointer[contract.Checksums]
	hasNews                  actor.Signal
}

func (r *unusedReader) run(ctx context.Context, j *job) error {
	r.cfg.Listed = func(ranges []postdata.Range) {
		for _, labels := range ranges {
			j.total.Add(labels.Length / post.LabelSize)
		}
		if len(ranges) <= contract.MaxRanges { // otherwise the task fails below
			r.unsentListing.Store(checksumsOf(postdata.Checksums{Ranges: ranges}))
			r.hasNews.Notify()
		}
	}
	sums, err := r.sum(ctx, r.cfg)
	j.chore.Release() // the used copy may be on the same device
	if err != nil {
		return err
	}
	if len(sums.Ranges) > contract.MaxRanges {
		return fmt.Errorf("it has more than %d files or readable parts", contract.MaxRanges)
	}
	j.done.Store(j.total.Load()) // also if it has left out damaged files
	r.checksums.Store(checksumsOf(sums))
	r.hasNews.Notify()
	return nil
}

// awaitVerdict reads the files of the unused copy, and sends their checksums when the queue asks for them. It asks for
// the next step all the time, so that a proof need not wait for the reading.
func (s *Service) awaitVerdict(ctx context.Context, j *job, reader *unusedReader) (contract.HiddenReply, error) {
	reading, ctx := actor.NewGroup(ctx)
	defer reading.Stop()
	reading.Go(func() error { return reader.run(ctx, j) })
	step := contract.StayHidden
	lastReply := time.Now()
	for reader.hasNews.Sleep(ctx, s.verdictPause()) == nil {
		request := contract.HiddenRequest{Listing: reader.unsentListing.Load()}
		if step == contract.SendChecksums {
			request.Checksums = reader.checksums.Load()
		}
		reply, err := s.askNextStep(ctx, j, request)
		switch {
		case err != nil && time.Since(lastReply) > maxSilentHeartbeats*s.cfg.Heartbeat:
			return reply, fmt.Errorf("%w: %w", errNoVerdict, err)
		case err != nil:
			s.deps.Log.Debug("reporting hidden files failed; retrying", "err", err)
			continue
		case reply.Step != contract.StayHidden && reply.Step != contract.SendChecksums:
			return reply, nil
		case reply.Step != step:
			reader.hasNews.Notify()
		}
		reader.unsentListing.CompareAndSwap(request.Listing, nil)
		step = reply.Step
		lastReply = time.Now()
	}
	return contract.HiddenReply{}, context.Cause(ctx)
}

// verdictPause returns the time between two requests of a job that hides files. The jobs of many disks must not use up
// the requests that the node allows a worker, which its proofs need too.
func (s *Service) verdictPause() time.Duration {
	const requestsPerHeartbeat = 20
	return s.cfg.Heartbeat * time.Duration(1+s.running.count(contract.PostHide)/requestsPerHeartbeat)
}

// removeEmptyDir removes what is left of deleted data, unless the directory has other files.
func (d *disk) removeEmptyDir(ctx context.Context, id wire.NodeID, dir postdata.Dir) {
	if entry, err := d.entryOf(ctx, id); err == nil && entry.String() == dir.String() {
		_ = d.removeEntry(ctx, id)
	} else if dir.String() != d.Path {
		_ = d.withHangTimeout(ctx, func() error { return os.Remove(dir.String()) })
	}
}
