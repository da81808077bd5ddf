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
	dir, err := j.disk.place(ctx, j.task, in.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { // what a stopped growth has written is named in the question whether to delete it
		if errors.Is(context.Cause(ctx), errSuperseded) {
			j.disk.requestScan()
		}
	}()
	return s.inDir(ctx, j, dir, func(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
		// Data that was found meanwhile may be on a read-only disk.
		data, _, _, err := j.disk.data(dir)
		if err != nil || !data.Complete || data.Node != j.task.Node || data.Units != in.Units || data.Growing > 0 {
			if err := s.checkWritable(ctx, j); err != nil {
				return nil, err
			}
			made, err := s.initializeIn(ctx, j, dir, &in)
			if err != nil {
				return nil, err
			}
			data = *made
		}
		files, err := postdata.ListFiles(dir)
		data.Files = (*contract.LabelFiles)(&files)
		if err != nil {
			return nil, &retryError{error: err, after: s.cfg.Retry}
		}
		return &data, nil
	})
}

func (s *Service) initializeIn(
	ctx context.Context, j *job, dir postdata.Dir, in *contract.PostInitInput,
) (*contract.PostData, error) {
	opts := postdata.Options{
		Dir: dir, NodeID: j.task.Node, CommitmentATX: in.Commitment, NumUnits: in.Units,
		MaxFileSize: cmp.Or(in.MaxFileSize, s.cfg.MaxFileSize), Params: s.params, ReadForNonce: true,
		Yield: s.yield(j), Deletable: j.task.Deletable,
	}
	release, err := s.setEngine(ctx, &opts, in.Rank)
	if err != nil {
		return nil, err
	}
	defer release()
	opts.Engine = s.reading(ctx, j, opts.Engine)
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
	if err := s.fill(ctx, j, &opts, in); err != nil {
		return nil, s.classifyInit(ctx, j, &opts, err)
	}
	if err := s.checkWritable(ctx, j); err != nil {
		return nil, err
	}
	data, _, flaw, err := j.disk.data(opts.Dir)
	if err != nil {
		return nil, s.classifyInit(ctx, j, &opts, err)
	}
	if flaw != nil {
		return nil, &retryError{error: fmt.Errorf("the data is not complete after a run: %w", flaw), after: s.cfg.Retry}
	}
	return &data, nil
}

// fill writes the labels that the directory lacks.
func (s *Service) fill(ctx context.Context, j *job, o *postdata.Options, in *contract.PostInitInput) error {
	if err := s.copyLabels(ctx, j, o, cmp.Or(j.task.SourceDisk, in.Source)); err != nil {
		return err
	}
	if err := s.adopt(ctx, j.disk, o); err != nil {
		return err
	}
	if complete, err := s.resize(ctx, j, o, in.Shrink); err != nil || complete {
		return err
	}
	session, err := postdata.Open(*o)
	if err != nil {
		return err
	}
	return session.Run(ctx)
}

// adopt sets the options that existing data was initialized with: its commitment and file size. Lost
// metadata is restored if the labels match the task.
func (s *Service) adopt(ctx context.Context, d *disk, o *postdata.Options) error {
	labels, err := postdata.HasLabels(o.Dir)
	if err != nil {
		return err
	}
	if labels && postdata.Unreadable(o.Dir) {
		if _, err := postdata.Restore(ctx, *o); err != nil {
			return err
		}
		s.deps.Log.Warn("lost PoST metadata restored from labels", "smesher", o.NodeID, "dir", o.Dir)
	}
	data, m, _, err := d.data(o.Dir)
	if errors.Is(err, postdata.ErrMetadataMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	if data.Node != o.NodeID {
		return fmt.Errorf("%w: %s has data of %s, expected %s", ErrOtherIdentity, o.Dir, data.Node, o.NodeID)
	}
	if m.CommitmentATX != o.CommitmentATX {
		s.deps.Log.Info("PoST data retains its commitment", "smesher", o.NodeID, "commitment", m.CommitmentATX)
	}
	if m.MaxFileSize != o.MaxFileSize {
		s.deps.Log.Info("PoST data retains its file size", "smesher", o.NodeID, "bytes", m.MaxFileSize)
	}
	o.CommitmentATX = m.CommitmentATX
	o.MaxFileSize = m.MaxFileSize
	return nil
}

// classifyInit returns a retryError for transient errors.
func (s *Service) classifyInit(ctx context.Context, j *job, o *postdata.Options, err error) error {
	var mismatch *postdata.MismatchError
	var altered *postdata.AlteredError
	switch {
	case errors.As(err, &mismatch), errors.As(err, &altered), errors.Is(err, ErrOtherIdentity),
		errors.Is(err, postdata.ErrUnconfirmed), errors.Is(err, postdata.ErrConfig),
		errors.Is(err, postdata.ErrRefused),
		errors.Is(err, post.ErrMetadata), errors.Is(err, postdata.ErrMetadataMissing):
		return fmt.Errorf("initialize %s: %w", o.Dir, err)
	case errors.Is(err, postdata.ErrLocked):
		return &retryError{error: err, after: min(s.cfg.Retry, 5*time.Second)}
	}
	var errno syscall.Errno
	disk := errors.Is(err, postdata.ErrDiskFull) || errors.As(err, &errno)
	if errors.Is(err, syscall.EROFS) || errors.Is(err, os.ErrPermission) {
		err = fmt.Errorf("%s is not writable: %w", o.Dir, err)
	}
	begun, listErr := postdata.HasLabels(o.Dir)
	if errors.Is(err, postdata.ErrDiskFull) && !begun && listErr == nil {
		_ = postdata.Reset(o.Dir, 0) // its metadata would claim the identity for this disk again
	}
	// A disk that has failed or is unmounted shows no labels either, and may return with those of many days.
	empty := !begun && listErr == nil && j.done.Load() == 0 && s.checkWritable(ctx, j) == nil
	return &retryError{error: err, after: s.cfg.Retry, release: disk && empty}
}
