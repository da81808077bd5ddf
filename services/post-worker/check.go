package postworker

import (
	"cmp"
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// check compares a sample of an identity's labels with computed ones. It changes no file.
func (s *Service) check(ctx context.Context, j *job) (protobuf.Message, error) {
	dir, err := s.disk.of(ctx, j.task.Node)
	if err != nil {
		return nil, fmt.Errorf("check: %w", err)
	}
	return s.inDir(ctx, j, dir, s.checkIn)
}

func (s *Service) checkIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostCheckInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	data, meta, flaw, err := s.disk.data(dir, &s.params)
	if err = cmp.Or(err, flaw); err != nil {
		return nil, fmt.Errorf("check %s: %w", dir, err)
	}
	if data.Node != j.task.Node {
		return nil, fmt.Errorf("%w: %s has data of %s, expected %s", ErrOtherIdentity, dir, data.Node, j.task.Node)
	}
	total, perFile := uint64(data.Units)*data.LabelsPerUnit, meta.MaxFileSize/post.LabelSize
	j.total.Store(total)
	for file := uint64(0); file*perFile < total; file++ {
		// One thread: a check has no deadline, and must not take the cores from proofs.
		sample := postdata.CheckConfig{
			Scrypt: s.params.Scrypt, From: &file, To: &file, Percent: float64(in.PerMillion) / 1e4, Last: true,
		}
		if err := postdata.Check(ctx, dir, sample); err != nil {
			return nil, fmt.Errorf("check %s: %w", dir, err)
		}
		j.done.Store(min(total, (file+1)*perFile))
	}
	return &data, nil
}
