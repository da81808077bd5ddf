package postdata

import (
	"bytes"
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// WithSource returns an engine that reads labels from another copy of the same data, until ctx ends. What that copy
// lacks, or what looks wrong there, it leaves to the next engine. It fails while the copy is unreachable, because to
// wait is faster than to compute. It finds no VRF nonce in what it reads, so a run needs Options.ReadForNonce.
func WithSource(ctx context.Context, from Supplier, next post.Engine) post.Engine {
	return &source{ctx: ctx, from: from, next: next}
}

type source struct {
	ctx  context.Context //nolint:containedctx // an engine has no other way to get it
	from Supplier
	next post.Engine
	// labelsPerFile is of the other copy; 0 until its metadata has been read.
	labelsPerFile uint64
}

// Labels implements post.Engine.
func (s *source) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	labels, err := s.read(job, uint64(len(out))/post.LabelSize)
	switch {
	case errors.Is(err, ErrUnreachable):
		return post.NonceSearch{}, err
	case err != nil:
		return s.next.Labels(job, out)
	}
	copy(out, labels)
	return post.NonceSearch{}, nil
}

// read returns the labels of a job from the other copy. It fails if the last one is wrong, or if any are zeros.
func (s *source) read(job post.LabelJob, count uint64) ([]byte, error) {
	if s.labelsPerFile == 0 {
		_, layout, err := layoutOf(s.ctx, s.from)
		if err != nil {
			return nil, err
		}
		s.labelsPerFile = layout.LabelsPerFile
	}
	labels := make([]byte, count*post.LabelSize) // a read that hangs may still write to it after it has been abandoned
	offset := job.Start % s.labelsPerFile * post.LabelSize
	if err := readWhenIdle(s.ctx, s.from, job.Start/s.labelsPerFile, offset, labels); err != nil {
		return nil, err
	}
	labeler, err := post.NewLabeler(post.Scrypt{N: job.N, R: 1, P: 1})
	if err != nil {
		return nil, err
	}
	last := labeler.Label(post.Place{Commitment: job.Commitment, Index: job.Start + count - 1})
	if !bytes.HasSuffix(labels, last[:post.LabelSize]) || bytes.Contains(labels, make([]byte, post.LabelSize)) {
		return nil, ErrReferenceLabel
	}
	return labels, nil
}

func layoutOf(ctx context.Context, from Supplier) (*post.Metadata, post.Layout, error) {
	m, err := from.Metadata(ctx)
	if err != nil {
		return nil, post.Layout{}, err
	}
	layout, err := m.Layout()
	return m, layout, err
}
