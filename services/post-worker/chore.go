package postworker

import (
	"context"
	"errors"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// device returns the physical device of the disk, as the last scan has found it.
func (d *disk) device() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lastScan.status.Device
}

// deviceOf returns the physical device of a directory, which may be linked or mounted from elsewhere.
func (d *disk) deviceOf(ctx context.Context, dir postdata.Dir) string {
	device, err := diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (string, error) {
		defer diskwatch.Call(dir.String())()
		return hostos.Device(dir.String())
	})
	if err != nil { // the directory is new, or the work on it is going to report the error
		return d.device()
	}
	return device
}

// choreKindOf returns how a task uses the disk of its directory.
func choreKindOf(task *contract.Task) postdata.ChoreKind {
	if task.Kind == contract.PostHide || task.Kind == contract.PostChecksum {
		return postdata.Verifying
	}
	var check contract.PostCheckInput
	isCheck := task.Kind == contract.PostCheck && protobuf.Unmarshal(task.Input, &check) == nil
	if isCheck && check.PerMillion > 0 { // the node's own samples take a minute
		return postdata.Checking
	}
	return postdata.Light
}

// pausingSource is the source of a copy, which leaves its target to others while the source is busy.
type pausingSource struct {
	postdata.Supplier
	job    *job
	target *postdata.Chore
}

// ReadLabels implements postdata.Supplier.
func (p pausingSource) ReadLabels(ctx context.Context, k, offset uint64, part []byte) error {
	err := p.Supplier.ReadLabels(ctx, k, offset, part)
	if errors.Is(err, postdata.ErrBusy) {
		p.target.Release()
		p.job.setWaiting(onSource)
	} else {
		p.job.setWaiting(onDisks)
	}
	return err
}

// beginCopy returns the source of a copy together with the chore that writes it, which the caller must release. The end
// of ctx releases it too, because a job that hangs on its disk is abandoned.
func (s *Service) beginCopy(ctx context.Context, j *job, source postdata.Supplier) pausingSource {
	kind := postdata.Copying
	if j.task.SourceRate > 0 {
		kind = postdata.Light
	}
	target := s.deps.Scheduler.NewChore(j.device, kind)
	context.AfterFunc(ctx, target.Release)
	return pausingSource{Supplier: source, job: j, target: target}
}

// gapEngine computes what the source of a copy turns out to lack. Such a copy has no slot of Config.Inits. So all
// copies share one further slot, and leave their disks to others: they may wait for a GPU for days.
type gapEngine struct {
	post.Engine
	ctx     context.Context //nolint:containedctx // an engine has no other way to get it
	job     *job
	slot    *semaphore.Weighted
	hasSlot bool
}

// Labels implements post.Engine.
func (e *gapEngine) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	if !e.hasSlot {
		e.job.setWaiting(onEngine)
		if err := e.slot.Acquire(e.ctx, 1); err != nil {
			return post.NonceSearch{}, err
		}
		e.hasSlot = true
		context.AfterFunc(e.ctx, func() { e.slot.Release(1) }) // also if the job hangs on its disk
	}
	return e.Engine.Labels(job, out)
}
