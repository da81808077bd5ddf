package postdata

import (
	"bytes"

	"github.com/smeshery/smeshery/pkg/post"
)

// Source is an engine that reads labels from another copy of the same data. What that lacks, or what looks wrong there,
// it leaves to the next engine. It finds no VRF nonce in what it reads, so a run needs Options.ReadForNonce.
type Source struct {
	Dir  Dir
	Next post.Engine
	// Watch runs the reads of a batch. It may wait for more urgent work, and abandon a disk that hangs.
	Watch func(read func() ([]byte, error)) ([]byte, error)
}

// Labels implements post.Engine.
func (s *Source) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	labels, err := s.Watch(func() ([]byte, error) { return s.read(job, uint64(len(out))/post.LabelSize) })
	if err != nil {
		return s.Next.Labels(job, out)
	}
	copy(out, labels)
	return post.NonceSearch{}, nil
}

// read returns the labels of a job from the other copy. It fails if the last one is wrong, or if any are zeros.
func (s *Source) read(job post.LabelJob, count uint64) ([]byte, error) {
	f, err := s.Dir.open()
	if err != nil {
		return nil, err
	}
	defer f.close()
	_, layout, err := f.metadataAndLayout()
	if err != nil {
		return nil, err
	}
	name := FileName(job.Start / layout.LabelsPerFile)
	labels := make([]byte, count*post.LabelSize)
	file, err := f.open(name)
	if err != nil {
		return nil, err
	}
	defer f.closeFile(file)
	if _, err := f.readLabels(name, file, labels, job.Start%layout.LabelsPerFile*post.LabelSize); err != nil {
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
