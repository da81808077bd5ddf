package postworker

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

var errForeignFile = errors.New(`it has no right label, and may belong to other data; move it out of the directory, ` +
	`and run "smeshery identity initialize"`)

// refuseForeign confirms the repair of one file, unless that may destroy good labels.
func refuseForeign(of []postdata.Damage) error {
	if of[0].Foreign {
		return fmt.Errorf("%s: %w", of[0].File, errForeignFile)
	}
	return nil
}

// repair rewrites the wrong labels of the files in which a check has found one.
func (s *Service) repair(ctx context.Context, j *job) (protobuf.Message, error) {
	if err := s.checkWritable(ctx, j); err != nil {
		return nil, err
	}
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("repair: %w", err)
	}
	result, err := s.inDir(ctx, j, dir, s.repairIn)
	switch {
	case errors.Is(err, postdata.ErrLocked), errors.Is(err, postdata.ErrUnreachable):
		return nil, &retryError{error: err, after: s.cfg.Retry}
	case err != nil:
		return nil, fmt.Errorf("repair %s: %w", dir, err)
	}
	return result, nil
}

// repairIn repairs each file that has one of the task's wrong labels. A file without any right label is left alone,
// and fails the task after the other files are repaired.
func (s *Service) repairIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostRepairInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	j.chore.Await(ctx)
	data, layout, err := j.disk.completeData(dir, j.task.Node)
	if err != nil {
		return nil, err
	}
	source, closeSource := s.openSource(ctx, j.task)
	defer closeSource()
	var repaired atomic.Uint64
	cfg := postdata.RepairConfig{
		Scrypt: s.params.Scrypt, Block: postdata.SectorLabels, Wrong: in.Wrong,
		Nice: s.nice(cpu.InitializingNice), Yield: j.chore.Await, Confirm: refuseForeign,
		Engine: func(end uint64) (post.Engine, uint64, func(), error) {
			engine, batch, release, err := s.awaitRepairEngine(ctx, end)
			return withSource(ctx, source, engine), batch, release, err
		},
		Repaired: func(_ string, _, labels uint64) {
			repaired.Add(labels)
			s.metrics.repaired.Add(float64(labels))
		},
	}
	if layout.LabelsPerFile <= postdata.SmallFile {
		cfg.Block = 1
	}
	j.total.Store(uint64(len(in.Wrong)) * layout.LabelsPerFile)
	var refused error
	for _, index := range in.Wrong {
		file := index / layout.LabelsPerFile
		cfg.Files = [2]uint64{file, file} // the first and the last
		cfg.Yield(ctx)                    // wait for proofs, which hold the lock of the directory
		if err := postdata.Repair(ctx, dir, cfg); errors.Is(err, errForeignFile) {
			refused = errors.Join(refused, err)
		} else if err != nil {
			return nil, err
		}
		j.done.Add(layout.LabelsPerFile)
	}
	if refused != nil {
		return nil, refused
	}
	s.deps.Log.Warn("PoST data repaired; check the disk", "smesher", j.task.Node, "dir", dir, "files", len(in.Wrong),
		"labels", repaired.Load())
	return data, nil
}
