package postdata

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// sound returns the indices without those of wrong labels, so that the scan continues: some rotten
// labels must not cost an epoch. If most of the data is wrong, no proof is in reach; then it returns all, and
// verifying the proof ends the work.
func (p *prover) sound(indices []uint64) []uint64 {
	labeler, err := post.NewLabeler(p.cfg.Params.Scrypt)
	if err != nil {
		return indices
	}
	commitment := post.Commitment(p.meta.NodeID, p.meta.CommitmentATX)
	places, labels := make([]post.Place, len(indices)), make([]post.FullLabel, len(indices))
	for i, index := range indices {
		places[i] = post.Place{Commitment: commitment, Index: index}
	}
	labeler.Fill(places, labels)
	var sound []uint64
	for i, index := range indices {
		altered, wrong := errors.AsType[*AlteredError](p.compare(index, &labels[i]))
		switch {
		case !wrong: // or unreadable, and computed by the scan
			sound = append(sound, index)
		case p.cfg.Damaged != nil:
			p.cfg.Damaged(altered)
		}
	}
	if 2*len(sound) >= len(indices) {
		return sound
	}
	if s, err := p.dir.survey(p.meta, p.cfg.Params.Scrypt); err != nil || s.right < s.wrong+s.lost {
		return indices
	}
	return nil // lost labels are equal, and so all good for this nonce
}

func (p *prover) compare(index uint64, want *post.FullLabel) error {
	k := index / p.layout.LabelsPerFile
	defer p.dir.call()()
	check := fileCheck{name: FileName(k)}
	f, err := p.dir.open(check.name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	return check.compare(f, index-p.layout.FirstOf(k), want.Short())
}
