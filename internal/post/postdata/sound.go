package postdata

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// rightIndices returns the indices whose labels are right, so that the scan continues: some rotten
// labels must not cost an epoch. If most of the data is wrong, no proof is in reach; then it returns all, and
// verifying the proof ends the work.
func (s *scan) rightIndices(indices []uint64) []uint64 {
	labeler, err := post.NewLabeler(s.cfg.Params.Scrypt)
	if err != nil {
		return indices
	}
	commitment := post.Commitment(s.meta.NodeID, s.meta.CommitmentATX)
	places := make([]post.Place, len(indices))
	labels := make([]post.FullLabel, len(indices))
	for i, index := range indices {
		places[i] = post.Place{Commitment: commitment, Index: index}
	}
	labeler.Fill(places, labels)
	var right []uint64
	for i, index := range indices {
		altered, wrong := errors.AsType[*AlteredError](s.compare(index, &labels[i]))
		switch {
		case !wrong: // an unreadable label counts as right, because the scan has computed it
			right = append(right, index)
		case s.cfg.Damaged != nil:
			s.cfg.Damaged(index, altered)
		}
	}
	// If most hits are wrong, a sample of all files decides whether the damage is local.
	if 2*len(right) >= len(indices) {
		return right
	}
	if all, err := s.folder.survey(s.meta, s.cfg.Params.Scrypt); err != nil || !all.mostlyRight() {
		return indices
	}
	return nil // erased labels are all equal, so they flood this nonce with false hits, and it starts again
}

func (s *scan) compare(index uint64, want *post.FullLabel) error {
	k := index / s.layout.LabelsPerFile
	check := fileCheck{name: FileName(k)}
	f, err := s.folder.open(check.name)
	if err != nil {
		return err
	}
	defer s.folder.closeFile(f)
	return check.compare(s.folder, f, index-s.layout.FirstOf(k), want.Short())
}
