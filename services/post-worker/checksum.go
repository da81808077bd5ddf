package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checksum reads all labels of a copy, and returns the checksums of the requested ranges. It changes no file.
func (s *Service) checksum(ctx context.Context, j *job) (protobuf.Message, error) {
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("read: %w", err)
	}
	result, err := s.inDir(ctx, j, dir, s.checksumIn)
	if damage, ok := errors.AsType[*postdata.DamageError](err); ok {
		err = &wrongLabelsError{error: err, wrong: []uint64{damage.Index}}
	}
	if err != nil {
		return nil, cmp.Or(s.checkMounted(ctx, j), fmt.Errorf("read %s: %w", dir, err))
	}
	return result, nil
}

func (s *Service) checksumIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostChecksumInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	j.chore.Await(ctx)
	_, layout, err := j.disk.completeData(dir, j.task.Node)
	if err != nil {
		return nil, err
	}
	j.total.Store(layout.Labels)
	var ranges []postdata.Range
	for _, r := range in.Ranges {
		ranges = append(ranges, postdata.Range(r))
	}
	sums, err := postdata.Sum(ctx, dir, ranges, s.checksumConfig(j, in.Challenge))
	return checksumsOf(sums), err
}

// checksumConfig returns a configuration that yields to the proofs of a job's disk, and counts its progress in labels.
func (s *Service) checksumConfig(j *job, challenge wire.Hash32) postdata.ChecksumConfig {
	return postdata.ChecksumConfig{
		Challenge: challenge, Scrypt: s.params.Scrypt, Yield: j.chore.Await,
		Progress: func(bytes uint64) { j.done.Add(bytes / post.LabelSize) },
	}
}

func checksumsOf(sums postdata.Checksums) *contract.Checksums {
	converted := &contract.Checksums{Files: sums.Files}
	for _, r := range sums.Ranges {
		converted.Ranges = append(converted.Ranges, contract.LabelRange(r))
	}
	return converted
}
