package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/transfer"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errOtherData = errors.New("its data differs from what the node expects")

// openSource returns the copy from which a task may read labels, on this worker or on another one; nil if the task
// names none.
func (s *Service) openSource(ctx context.Context, task *contract.Task) (_ postdata.Supplier, release func(), _ error) {
	if task.SourceDisk == "" {
		return nil, func() {}, nil
	}
	wanted := transfer.Copy{Disk: task.SourceDisk, Dir: task.SourceDir, Node: task.Node}
	if own := s.findCopy(ctx, wanted); own != nil {
		own.disk.limitCopies(task.SourceRate)
		return own, func() {}, nil
	}
	if task.SourceWorker == nil {
		return nil, nil, unreachable(flawAt(task.SourceDir, errNoSuchCopy))
	}
	remote := transfer.NewReader(s.cfg.CertDir, task.SourceWorker, wanted)
	return remote, remote.Close, nil
}

func unreachable(cause error) error { return fmt.Errorf("%w: %w", postdata.ErrUnreachable, cause) }

// findCopy returns a copy on one of the worker's disks; nil if it lacks that disk.
func (s *Service) findCopy(ctx context.Context, wanted transfer.Copy) *ownCopy {
	for _, d := range s.disks.list() {
		if wanted.Disk == "" || contract.DiskName(d.offeredSecret()) != wanted.Disk {
			continue
		}
		// Clones of a whole disk have the same name, so the path decides among them.
		hasPath := wanted.Dir == "" || within(d.Path, wanted.Dir) || d.findingAt(wanted.Dir) != nil
		if !hasPath {
			continue
		}
		if dir, err := d.dirOf(ctx, wanted.Node, wanted.Dir); err == nil {
			return &ownCopy{
				disk: d, dir: dir, node: wanted.Node, device: d.deviceOf(ctx, dir), scheduler: s.deps.Scheduler,
			}
		}
	}
	return nil
}

// ownCopy is a postdata.Supplier that leaves its disk to more urgent work, and keeps to the rate of that disk.
type ownCopy struct {
	disk      *disk
	dir       postdata.Dir
	node      wire.NodeID
	device    string
	scheduler *postdata.Scheduler
}

// Metadata implements postdata.Supplier. It fails if the metadata does not belong to the labels.
func (c *ownCopy) Metadata(ctx context.Context) (*post.Metadata, error) {
	m, err := diskwatch.Run(ctx, c.dir.String(), c.disk.timeout, func(context.Context) (*post.Metadata, error) {
		_, m, _, err := c.disk.readData(c.dir)
		return m, err
	})
	if err != nil {
		return nil, unreachable(flawAt(c.dir.String(), err))
	}
	return m, nil
}

// ReadLabels implements postdata.Supplier.
func (c *ownCopy) ReadLabels(ctx context.Context, k, offset uint64, part []byte) error {
	if !c.scheduler.MaySupply(c.device) || c.disk.isHiding(c.node) {
		return postdata.ErrBusy
	}
	if err := c.disk.awaitCopyRate(ctx, len(part)); err != nil {
		return unreachable(err)
	}
	c.disk.usage.hasWorked.Store(true)
	_, err := diskwatch.Run(ctx, c.dir.String(), c.disk.timeout, func(ctx context.Context) (contract.None, error) {
		return contract.None{}, postdata.Local{Dir: c.dir}.ReadLabels(ctx, k, offset, part)
	})
	return c.classify(ctx, err)
}

// classify returns ErrUnreachable for a failed read, unless there is evidence that the copy lacks these labels. The
// reader would compute them.
func (c *ownCopy) classify(ctx context.Context, err error) error {
	err = flawAt(c.dir.String(), err)
	if err == nil || errors.Is(err, postdata.ErrBadSectors) {
		return err
	}
	isMissing := errors.Is(err, fs.ErrNotExist) || errors.Is(err, io.EOF)
	if !isMissing {
		return unreachable(err)
	}
	// All files are missing on a disk that is not mounted, and so is the metadata.
	_, metadataErr := c.Metadata(ctx)
	return cmp.Or(metadataErr, err)
}

// limitCopies sets how many bytes all copies together may read from the disk in a second; 0 is no limit.
func (d *disk) limitCopies(bytesPerSecond uint64) {
	if bytesPerSecond == 0 {
		d.copyRate.SetLimit(rate.Inf)
		return
	}
	const maxBurst = 1 << 30
	d.copyRate.SetBurst(int(min(bytesPerSecond, maxBurst)))
	d.copyRate.SetLimit(rate.Limit(bytesPerSecond))
}

func (d *disk) awaitCopyRate(ctx context.Context, bytes int) error {
	for bytes > 0 && d.copyRate.Limit() != rate.Inf {
		step := min(bytes, d.copyRate.Burst())
		if err := d.copyRate.WaitN(ctx, step); err != nil {
			return err
		}
		bytes -= step
	}
	return nil
}

// withSource returns an engine that reads labels from a source, and has next compute only the missing ones. The source
// may be nil.
func withSource(ctx context.Context, source postdata.Supplier, next post.Engine) post.Engine {
	if source == nil {
		return next
	}
	return postdata.WithSource(ctx, source, next)
}

// copyLabels copies the label files of a source, unless the target has data of another size. What it does not copy is
// left to the engine. So a source that does not match the task is no error, and is skipped with a warning.
func (s *Service) copyLabels(ctx context.Context, j *job, source postdata.Supplier, opts *postdata.Options) error {
	if source == nil {
		return nil
	}
	if existing, _ := postdata.LoadMetadata(opts.Dir); existing != nil && existing.NumUnits != opts.NumUnits {
		return nil
	}
	logSkipped := func(err error) {
		s.deps.Log.Warn("PoST data cannot be copied; computing the labels", "smesher", opts.NodeID, "err", err)
	}
	m, err := source.Metadata(ctx)
	if err == nil && !describes(m, opts) {
		err = flawAt(j.task.SourceDir, errOtherData)
	}
	if errors.Is(err, postdata.ErrUnreachable) {
		return err
	}
	if err != nil {
		logSkipped(err)
		return nil
	}
	copying := s.beginCopy(ctx, j, source)
	defer copying.target.Release()
	err = postdata.Copy(ctx, copying, m, opts.Dir, postdata.CopyConfig{
		Scrypt: s.params.Scrypt, Progress: j.done.Store, Skipped: logSkipped, Yield: copying.target.Await,
	})
	if _, mismatch := errors.AsType[*postdata.MismatchError](err); mismatch {
		logSkipped(err) // the target has other data, such as a copy that an earlier drain has left
		return nil
	}
	return err
}

// describes reports whether metadata is of the labels that a run makes.
func describes(m *post.Metadata, opts *postdata.Options) bool {
	sameIdentity := m.NodeID == opts.NodeID && m.CommitmentATX == opts.CommitmentATX
	sameSize := m.NumUnits == opts.NumUnits && m.LabelsPerUnit == opts.Params.LabelsPerUnit
	return sameIdentity && sameSize
}
