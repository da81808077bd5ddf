package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// errResized stops a task that reads data whose size changes. It is repeated at once.
var errResized = errors.New("the size of the data has changed")

// resize gives existing data the size of a task, and reports whether it is complete then. The data can be proved all
// the time, and changes its size only between two proofs.
func (s *Service) resize(ctx context.Context, j *job, o *postdata.Options, shrink bool) (complete bool, _ error) {
	data, _, _, err := j.disk.data(o.Dir)
	switch {
	case errors.Is(err, postdata.ErrMetadataMissing), err == nil && data.Units == o.NumUnits && data.Growing == 0:
		return false, nil
	case err == nil && data.Units < o.NumUnits:
		err = postdata.Grow(ctx, *o)
	case err == nil && shrink && o.Deletable == 0: // release 0.1.0 has asked about whole units
		o.Deletable = uint64(data.Units-o.NumUnits) * data.LabelsPerUnit * post.LabelSize
	case err == nil && data.Units > o.NumUnits && !shrink:
		err = fmt.Errorf(`%w: it has %d units, the task %d; shrink it with "smeshery identity units"`,
			postdata.ErrUnconfirmed, data.Units, o.NumUnits)
	}
	proof := func(other *job) bool { return other.task.Kind == contract.PostProve && other.task.Node == o.NodeID }
	switch {
	case err != nil:
		return false, err
	case ctx.Err() != nil: // the request may have been withdrawn
		return false, context.Cause(ctx)
	case s.running.has(proof): // the queue assigns the task again after the proof
		return false, fmt.Errorf("%w: %s is being proved", postdata.ErrLocked, o.Dir)
	}
	reader := func(other *job) bool {
		return proof(other) || other.task.Kind == contract.PostCheck && other.task.Node == o.NodeID
	}
	s.running.stopMatching(reader, errResized)
	j.disk.outdate(o.NodeID) // a scan could compare the old metadata with the new files
	switch err := postdata.SetUnits(o.Dir, o.NumUnits, o.Deletable); {
	case errors.Is(err, postdata.ErrUnconfirmed) && data.Units == o.NumUnits: // the labels of a growth stay
		o.Deletable = 0
		return data.Complete, nil
	case err != nil:
		return false, err
	}
	s.running.stopMatching(reader, errResized) // it has begun in between
	s.deps.Log.Info("PoST data resized", "smesher", o.NodeID, "dir", o.Dir, "from", data.Units, "units", o.NumUnits)
	data, _, _, err = j.disk.data(o.Dir)
	return data.Complete, err
}

// source returns the copy that a task may read, if it is on a disk of this worker; otherwise the disk is nil.
func (s *Service) source(ctx context.Context, j *job, name string) (*disk, postdata.Dir) {
	for _, d := range s.disks {
		path := j.task.SourceDir // copies of a whole disk have the same name
		if name == "" || contract.DiskName(d.offered()) != name ||
			path != "" && !within(d.Path, path) && d.findingAt(path) == nil {
			continue
		}
		if dir, err := d.of(ctx, j.task.Node, path); err == nil {
			return d, dir
		}
	}
	return nil, postdata.Dir{}
}

// reading returns an engine that computes only the labels that the task's source lacks.
func (s *Service) reading(ctx context.Context, j *job, next post.Engine) post.Engine {
	on, from := s.source(ctx, j, j.task.SourceDisk)
	if on == nil {
		return next
	}
	return &postdata.Source{Dir: from, Next: next, Watch: func(read func() ([]byte, error)) ([]byte, error) {
		s.yield(&job{mount: mount{disk: on}})(ctx)
		return diskwatch.Run(ctx, from.String(), s.cfg.DiskTimeout, func(context.Context) ([]byte, error) {
			return read()
		})
	}}
}

// copyLabels copies the whole files of a source with the task's size. Other labels are left to the engine.
func (s *Service) copyLabels(ctx context.Context, j *job, o *postdata.Options, source string) (err error) {
	old, from := s.source(ctx, j, source)
	if has, _ := postdata.LoadMetadata(o.Dir); old == nil || has != nil && has.NumUnits != o.NumUnits {
		return nil
	}
	skipped := func(err error) {
		s.deps.Log.Warn("PoST data cannot be copied; computing the labels", "smesher", o.NodeID, "err", err)
	}
	_, err = diskwatch.Run(ctx, from.String(), s.cfg.DiskTimeout, func(ctx context.Context) (contract.None, error) {
		data, _, _, err := old.data(from)
		if err != nil || data.Node != o.NodeID || data.Commitment != o.CommitmentATX || data.Units != o.NumUnits {
			skipped(flawAt(from.String(), cmp.Or(err, errOtherData)))
			return contract.None{}, nil // the labels are computed
		}
		yieldSource := s.yield(&job{mount: mount{disk: old}})
		yieldTarget := s.yield(j)
		err = postdata.Copy(ctx, from, o.Dir, postdata.CopyConfig{
			Yield:    func(ctx context.Context) { yieldSource(ctx); yieldTarget(ctx) },
			Progress: j.done.Store, Skipped: skipped, Scrypt: s.params.Scrypt,
		})
		if _, other := errors.AsType[*postdata.MismatchError](err); other { // as the copy of an earlier drain
			skipped(err)
			err = nil
		}
		return contract.None{}, err
	})
	return err
}

var errOtherData = errors.New("it has other data than the node knows")
