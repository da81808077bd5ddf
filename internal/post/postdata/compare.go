package postdata

import (
	"bytes"
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// judgedPerSector is the most differing labels of a sector that Compare computes. That is enough for single wrong bits
// in both copies, while a file of garbage takes minutes and not a day.
const judgedPerSector = 4

// Differences says which of two copies is wrong where they differ.
type Differences struct {
	// Own has the index of a wrong label for each such sector of the directory, in ascending order.
	Own []uint64
	// Other is the index of a wrong label of the other copy; nil if it has none.
	Other *uint64
}

// comparison reads the same labels from two copies, whose files may have different sizes.
type comparison struct {
	own        *folder
	other      Supplier
	yield      func(context.Context)
	labeler    *post.Labeler
	commitment [32]byte
	// ownPerFile and otherPerFile are in labels.
	ownPerFile, otherPerFile uint64
	found                    Differences
}

// Compare compares a directory with the file of another copy that has a label. It computes only labels that differ, and
// changes no file. It skips what the other copy lacks. yield is as in CopyConfig.
func Compare(
	ctx context.Context, dir Dir, other Supplier, index uint64, scrypt post.Scrypt, yield func(context.Context),
) (Differences, error) {
	f, err := dir.open()
	if err != nil {
		return Differences{}, err
	}
	defer f.close()
	meta, layout, ownErr := f.metadataAndLayout()
	_, otherLayout, otherErr := layoutOf(ctx, other)
	labeler, costErr := post.NewLabeler(scrypt)
	if err := errors.Join(ownErr, otherErr, costErr); err != nil {
		return Differences{}, err
	}
	c := &comparison{
		own: f, other: other, yield: yield, labeler: labeler,
		commitment: post.Commitment(meta.NodeID, meta.CommitmentATX),
		ownPerFile: layout.LabelsPerFile, otherPerFile: otherLayout.LabelsPerFile,
	}
	first := index - index%c.otherPerFile
	err = c.run(ctx, first, min(first+c.otherPerFile, layout.Labels))
	return c.found, err
}

// run compares the labels from first to end. The other file may end early, so the parts shrink until they fit into it.
func (c *comparison) run(ctx context.Context, first, end uint64) error {
	partLabels := uint64(maxUnsynced / post.LabelSize)
	for first < end && partLabels > 0 {
		c.yield(ctx)
		count := min(partLabels, end-first, c.ownPerFile-first%c.ownPerFile)
		theirs := make([]byte, count*post.LabelSize)
		err := readWhenIdle(ctx, c.other, first/c.otherPerFile, first%c.otherPerFile*post.LabelSize, theirs)
		switch {
		case ctx.Err() != nil:
			return canceled(ctx)
		case errors.Is(err, ErrUnreachable):
			return err
		case errors.Is(err, ErrBadSectors): // such a part has no checksum either
			first += count
		case err != nil:
			partLabels = count / 2
		default:
			if err := c.comparePart(first, theirs); err != nil {
				return err
			}
			first += count
		}
	}
	return nil
}

func (c *comparison) comparePart(first uint64, theirs []byte) error {
	ours := make([]byte, len(theirs))
	position := first % c.ownPerFile
	if err := c.own.readPart(FileName(first/c.ownPerFile), position*post.LabelSize, ours); err != nil {
		return err
	}
	for len(ours) > 0 {
		labels := SectorLabels - first%c.ownPerFile%SectorLabels
		size := min(int(labels)*post.LabelSize, len(ours))
		if !bytes.Equal(ours[:size], theirs[:size]) {
			c.judgeSector(first, ours[:size], theirs[:size])
		}
		ours = ours[size:]
		theirs = theirs[size:]
		first += labels
	}
	return nil
}

// judgeSector computes the first labels that differ in a sector.
func (c *comparison) judgeSector(first uint64, ours, theirs []byte) {
	isOwnWrong := false
	judged := 0
	for at := 0; at < len(ours) && judged < judgedPerSector; at += post.LabelSize {
		if bytes.HasPrefix(theirs[at:], ours[at:at+post.LabelSize]) {
			continue
		}
		judged++
		index := first + uint64(at/post.LabelSize)
		right := c.labeler.Label(post.Place{Commitment: c.commitment, Index: index})
		if !bytes.HasPrefix(theirs[at:], right[:post.LabelSize]) {
			c.found.Other = &index
		}
		if !isOwnWrong && !bytes.HasPrefix(ours[at:], right[:post.LabelSize]) {
			isOwnWrong = true
			c.found.Own = append(c.found.Own, index)
		}
	}
}
