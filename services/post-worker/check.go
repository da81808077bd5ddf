package postworker

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// wrongLabelsError is the failure of a check that has found wrong labels. It wraps the error of the first one.
type wrongLabelsError struct {
	error
	// wrong has the index of one label for each damaged file.
	wrong []uint64
}

func (e *wrongLabelsError) Unwrap() error { return e.error }

// check compares a sample of an identity's labels with computed ones. It changes no file.
func (s *Service) check(ctx context.Context, j *job) (protobuf.Message, error) {
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("check: %w", err)
	}
	result, err := s.inDir(ctx, j, dir, s.checkIn)
	if err != nil {
		return nil, fmt.Errorf("check %s: %w", dir, err)
	}
	return result, nil
}

// checkIn checks the suspect labels and a sample of each file in a directory. If labels are wrong, it returns a
// wrongLabelsError with one wrong label for each damaged file.
func (s *Service) checkIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostCheckInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	j.chore.Await(ctx)
	data, layout, err := j.disk.completeData(dir, j.task.Node)
	if err != nil {
		return nil, err
	}
	j.total.Store(layout.Labels)
	// One thread: a check has no deadline.
	sample := postdata.CheckConfig{
		Scrypt: s.params.Scrypt, Last: true, Nice: s.nice(cpu.InitializingNice), Yield: j.chore.Await,
		Percent: max(float64(in.PerMillion)/1e4, 100*float64(in.Labels)/float64(layout.Labels)),
	}
	damage := new(wrongLabelsError)
	for file := uint64(0); file < layout.Files && len(damage.wrong) < contract.MaxRepairs; file++ {
		sample.From = &file
		sample.To = &file
		err := s.checkSuspects(ctx, j, dir, layout, file)
		if err == nil {
			err = postdata.Check(ctx, dir, sample)
		}
		if altered, ok := errors.AsType[*postdata.AlteredError](err); ok {
			damage.wrong = append(damage.wrong, layout.FirstOf(file)+altered.Offset/post.LabelSize)
			if damage.error == nil {
				damage.error = err
			}
		} else if err != nil {
			return nil, err
		}
		j.done.Store(layout.FirstOf(file) + layout.InFile(file))
	}
	if damage.error != nil {
		return nil, damage
	}
	return data, nil
}

// checkSuspects compares the labels of a file at which proofs have met damage, up to the first wrong one.
func (s *Service) checkSuspects(ctx context.Context, j *job, dir postdata.Dir, layout post.Layout, file uint64) error {
	for _, index := range j.disk.suspects.of(j.task.Node) {
		if min(index/layout.LabelsPerFile, layout.Files-1) != file { // the data may have shrunk
			continue
		}
		j.chore.Await(ctx)
		if err := postdata.CheckLabel(ctx, dir, s.params.Scrypt, index); err != nil {
			return err
		}
		j.disk.suspects.remove(j.task.Node, index)
	}
	return nil
}
