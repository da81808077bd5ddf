package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// initialize gives a disk the data of an identity: it makes, completes, resizes or copies it.
func (s *Service) initialize(ctx context.Context, j *job) (protobuf.Message, error) {
	var in contract.PostInitInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	dir, err := j.disk.chooseDir(ctx, j.task, &in)
	if err != nil {
		return nil, err
	}
	defer func() {
		// The operator is asked whether to delete what a stopped growth has written, so the queue must learn how much.
		if errors.Is(context.Cause(ctx), errSuperseded) {
			j.disk.requestScan()
		}
	}()
	return s.inDir(ctx, j, dir, func(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
		data, err := s.ensureData(ctx, j, dir, &in)
		if err != nil {
			return nil, err
		}
		files, err := j.disk.listFiles(dir)
		if err != nil {
			return nil, &retryError{error: err, after: s.cfg.Retry}
		}
		data.Files = &files
		return data, nil
	})
}

// ensureData initializes a directory, unless it has the requested data already. Such data may be on a read-only disk.
func (s *Service) ensureData(
	ctx context.Context, j *job, dir postdata.Dir, in *contract.PostInitInput,
) (*contract.PostData, error) {
	data, _, _, err := j.disk.readData(dir)
	isComplete := err == nil && data.Complete && data.Growing == 0
	matchesTask := data.Node == j.task.Node && data.Units == in.Units
	if isComplete && matchesTask {
		return &data, nil
	}
	if err := s.checkWritable(ctx, j); err != nil {
		return nil, err
	}
	return s.initializeIn(ctx, j, dir, in)
}

// initializeIn writes the labels that a directory lacks. Afterwards it checks that the same disk is still mounted, and
// that the data is complete.
func (s *Service) initializeIn(
	ctx context.Context, j *job, dir postdata.Dir, in *contract.PostInitInput,
) (*contract.PostData, error) {
	opts := postdata.Options{
		Dir: dir, NodeID: j.task.Node, CommitmentATX: in.Commitment, NumUnits: in.Units,
		MaxFileSize: cmp.Or(in.MaxFileSize, s.cfg.MaxFileSize), Params: s.params, ReadForNonce: true,
		Yield: j.chore.Await, Deletable: j.task.Deletable,
	}
	source, closeSource, err := s.openSource(ctx, j.task)
	if err != nil {
		return nil, s.classifyInit(ctx, j, &opts, err)
	}
	defer closeSource()
	release, err := s.setEngine(ctx, j, &opts, in.Rank)
	if err != nil {
		return nil, err
	}
	defer release()
	if j.task.WithoutEngine {
		opts.Engine = &gapEngine{Engine: opts.Engine, ctx: ctx, job: j, slot: s.gapSlot}
	}
	opts.Engine = withSource(ctx, source, opts.Engine)
	total, _ := post.NumLabels(opts.NumUnits, s.params.LabelsPerUnit)
	j.total.Store(total)
	var last uint64
	opts.Progress = func(position uint64) {
		if last > 0 && position > last {
			s.metrics.labels.Add(float64(position - last))
		}
		last = position
		j.done.Store(min(position, total))
	}
	if err := s.fill(ctx, j, source, &opts); err != nil {
		return nil, s.classifyInit(ctx, j, &opts, err)
	}
	if err := s.checkWritable(ctx, j); err != nil {
		return nil, err
	}
	data, _, flaw, err := j.disk.readData(opts.Dir)
	if err != nil {
		return nil, s.classifyInit(ctx, j, &opts, err)
	}
	if flaw != nil {
		return nil, &retryError{error: fmt.Errorf("the data is not complete after a run: %w", flaw), after: s.cfg.Retry}
	}
	return &data, nil
}

// fill copies what the task's source has, resizes existing data, and computes the labels that are still missing.
func (s *Service) fill(ctx context.Context, j *job, source postdata.Supplier, opts *postdata.Options) error {
	if err := s.copyLabels(ctx, j, source, opts); err != nil {
		return err
	}
	if err := s.adoptExistingOptions(ctx, j.disk, opts); err != nil {
		return err
	}
	if complete, err := s.resize(ctx, j, opts); err != nil || complete {
		return err
	}
	session, err := postdata.Open(*opts)
	if err != nil {
		return err
	}
	return session.Run(ctx)
}

// adoptExistingOptions sets the options that existing data was initialized with: its commitment and file size. Lost
// metadata is restored if the labels match the task.
func (s *Service) adoptExistingOptions(ctx context.Context, d *disk, opts *postdata.Options) error {
	hasLabels, err := postdata.HasLabels(opts.Dir)
	if err != nil {
		return err
	}
	if hasLabels && postdata.Unreadable(opts.Dir) {
		if _, err := postdata.Restore(ctx, *opts); err != nil {
			return err
		}
		s.deps.Log.Warn("lost PoST metadata restored from labels", "smesher", opts.NodeID, "dir", opts.Dir)
	}
	data, meta, _, err := d.readData(opts.Dir)
	if errors.Is(err, postdata.ErrMetadataMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	if data.Node != opts.NodeID {
		return fmt.Errorf("%w: %s has data for %s, expected %s", ErrOtherIdentity, opts.Dir, data.Node, opts.NodeID)
	}
	if meta.CommitmentATX != opts.CommitmentATX {
		s.deps.Log.Info("PoST data keeps its commitment", "smesher", opts.NodeID, "commitment", meta.CommitmentATX)
	}
	if meta.MaxFileSize != opts.MaxFileSize {
		s.deps.Log.Info("PoST data keeps its file size", "smesher", opts.NodeID, "bytes", meta.MaxFileSize)
	}
	opts.CommitmentATX = meta.CommitmentATX
	opts.MaxFileSize = meta.MaxFileSize
	return nil
}

// classifyInit returns a retryError unless a retry of the initialization would fail in the same way. If the disk has
// failed before any label was written, the retry may use another disk.
func (s *Service) classifyInit(ctx context.Context, j *job, o *postdata.Options, err error) error {
	var mismatch *postdata.MismatchError
	var altered *postdata.AlteredError
	switch {
	case errors.Is(err, postdata.ErrUnreachable): // its cause is about the source, and may be any of the next errors
		return &retryError{error: err, after: s.cfg.Retry}
	case errors.As(err, &mismatch), errors.As(err, &altered), errors.Is(err, ErrOtherIdentity),
		errors.Is(err, postdata.ErrUnconfirmed), errors.Is(err, postdata.ErrConfig),
		errors.Is(err, postdata.ErrRefused),
		errors.Is(err, post.ErrMetadata), errors.Is(err, postdata.ErrMetadataMissing):
		return fmt.Errorf("initialize %s: %w", o.Dir, err)
	case errors.Is(err, postdata.ErrLocked):
		return &retryError{error: err, after: min(s.cfg.Retry, 5*time.Second)}
	}
	var errno syscall.Errno
	isDiskError := errors.Is(err, postdata.ErrDiskFull) || errors.As(err, &errno)
	if errors.Is(err, syscall.EROFS) || errors.Is(err, os.ErrPermission) {
		err = fmt.Errorf("%s is not writable: %w", o.Dir, withOwner(o.Dir, err))
	}
	hasLabels, listErr := postdata.HasLabels(o.Dir)
	looksEmpty := listErr == nil && !hasLabels
	if errors.Is(err, postdata.ErrDiskFull) && looksEmpty {
		// Delete the metadata, which would claim the identity for this disk again.
		const noDeletableLabels = 0
		_ = postdata.Reset(o.Dir, noDeletableLabels)
	}
	// A disk that has failed or is unmounted looks empty, too, and may return with the labels of many days.
	isEmpty := looksEmpty && j.done.Load() == 0 && s.checkWritable(ctx, j) == nil
	return &retryError{error: err, after: s.cfg.Retry, anyDisk: isDiskError && isEmpty}
}
