package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// smallFile is the number of labels up to which all labels of a damaged file are checked, and not one in each sector.
const smallFile = 1 << 16

var errForeignFile = errors.New("it has no correct labels, and may belong to other data; " +
	`move it out of the directory, and run "smeshery identity initialize IDENTITY"`)

// refuseForeign confirms the repair of one file, unless that may destroy good labels.
func refuseForeign(of []postdata.Damage) error {
	if of[0].Foreign {
		return fmt.Errorf("%s: %w", of[0].File, errForeignFile)
	}
	return nil
}

// repair rewrites the wrong labels of the files in which a check has found one, or that differ from the source.
func (s *Service) repair(ctx context.Context, j *job) (protobuf.Message, error) {
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("repair: %w", err)
	}
	result, err := s.inDir(ctx, j, dir, s.repairIn)
	switch {
	case errors.Is(err, postdata.ErrLocked), errors.Is(err, postdata.ErrUnreachable):
		return nil, &retryError{error: err, after: s.cfg.Retry}
	case err != nil:
		return nil, cmp.Or(s.checkMounted(ctx, j), fmt.Errorf("repair %s: %w", dir, err))
	}
	return result, nil
}

// repairJob is a repair within its directory.
type repairJob struct {
	*job
	dir    postdata.Dir
	layout post.Layout
	// source may be nil.
	source   postdata.Supplier
	repaired atomic.Uint64
}

func (s *Service) repairIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostRepairInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	j.chore.Await(ctx)
	_, layout, err := j.disk.completeData(dir, j.task.Node)
	if err != nil {
		return nil, err
	}
	source, closeSource, err := s.openSource(ctx, j.task)
	if err != nil {
		return nil, err
	}
	defer closeSource()
	r := &repairJob{job: j, dir: dir, layout: layout, source: source}
	j.total.Store(uint64(len(in.Wrong)+len(in.Suspects)) * layout.LabelsPerFile)
	result := new(contract.PostRepairResult)
	if len(in.Suspects) > 0 && source != nil {
		result.WrongInSource, err = s.repairDifferences(ctx, r, in.Suspects)
	} else {
		err = s.repairFiles(ctx, r, in.Wrong)
	}
	if err != nil {
		return nil, err
	}
	result.Repaired = r.repaired.Load()
	if result.Repaired > 0 {
		s.deps.Log.Warn("PoST data repaired; check the disk", "smesher", j.task.Node, "dir", dir,
			"labels", result.Repaired)
	}
	return result, nil
}

// repairDifferences compares the suspect files of the source with the directory, and repairs what is wrong in the
// directory. It returns a wrong label for each of those files that has one.
func (s *Service) repairDifferences(
	ctx context.Context, r *repairJob, suspects []uint64,
) (wrongInSource []uint64, _ error) {
	for i, index := range suspects {
		found, err := postdata.Compare(ctx, r.dir, r.source, index, s.params.Scrypt, r.chore.Await)
		if err == nil && len(found.Own) > 0 {
			err = s.repairFiles(ctx, r, found.Own)
		}
		if err != nil {
			return nil, err
		}
		if found.Other != nil {
			wrongInSource = append(wrongInSource, *found.Other)
		}
		r.done.Store(uint64(i+1) * r.layout.LabelsPerFile)
	}
	return wrongInSource, nil
}

// repairFiles repairs each file that has one of some wrong labels. A file without any right label is left alone, and
// fails the task after the other files are repaired.
func (s *Service) repairFiles(ctx context.Context, r *repairJob, wrong []uint64) error {
	if err := s.checkWritable(ctx, r.job); err != nil {
		return err
	}
	cfg := s.repairConfig(ctx, r, wrong)
	files := slicesx.Map(wrong, func(index *uint64) uint64 { return *index / r.layout.LabelsPerFile })
	var refused error
	for _, file := range slices.Compact(files) {
		cfg.Files = [2]uint64{file, file} // the first and the last
		cfg.Yield(ctx)                    // wait for proofs, which hold the lock of the directory
		if err := postdata.Repair(ctx, r.dir, cfg); errors.Is(err, errForeignFile) {
			refused = errors.Join(refused, err)
		} else if err != nil {
			return err
		}
		r.done.Add(r.layout.LabelsPerFile)
	}
	return refused
}

func (s *Service) repairConfig(ctx context.Context, r *repairJob, wrong []uint64) postdata.RepairConfig {
	cfg := postdata.RepairConfig{
		Scrypt: s.params.Scrypt, Block: postdata.SectorLabels, Wrong: wrong,
		Nice: s.nice(cpu.InitializingNice), Yield: r.chore.Await, Confirm: refuseForeign,
		Engine: func(end uint64) (post.Engine, uint64, func(), error) {
			engine, batch, release, err := s.awaitRepairEngine(ctx, end)
			return withSource(ctx, r.source, engine), batch, release, err
		},
		Repaired: func(_ string, _, labels uint64) {
			r.repaired.Add(labels)
			s.metrics.repaired.Add(float64(labels))
		},
	}
	if r.layout.LabelsPerFile <= smallFile {
		cfg.Block = 1
	}
	return cfg
}
