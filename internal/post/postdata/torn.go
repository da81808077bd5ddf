package postdata

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"syscall"

	"github.com/smeshery/smeshery/pkg/post"
)

// tornLabels is the number of labels in the smallest block that a power cut spoils: 512 bytes. A file whose end is
// spoiled in this way is torn.
const tornLabels = 32

// checkOverwritable fails with an *AlteredError unless the wrong labels of file k may be overwritten: it also has right
// ones, or is blank, or was begun behind a right file and never synced. Any other file may have labels of other data.
func (c *fileCheck) checkOverwritable(dir *folder, layout post.Layout, k, labels uint64) error {
	var found survey
	if err := found.add(dir, c, labels); err != nil {
		return err
	}
	if found.right > 0 || found.blank == found.bad() {
		return nil
	}
	maybeNeverSynced := labels < layout.InFile(k) && labels <= maxUnsynced/post.LabelSize
	if maybeNeverSynced && c.followsRightFile(dir, layout, k) {
		return nil
	}
	return &AlteredError{
		File: c.name, Reason: "no sampled label is correct; restore this file's metadata, or move the file away",
	}
}

// followsRightFile reports whether the file before file k is complete, and has right labels.
func (c *fileCheck) followsRightFile(dir *folder, layout post.Layout, k uint64) bool {
	if k == 0 || !dir.complete(layout, k-1) {
		return false
	}
	previous := *c
	previous.name = FileName(k - 1)
	previous.first = layout.FirstOf(k - 1)
	var found survey
	err := found.add(dir, &previous, layout.InFile(k-1))
	return err == nil && found.right > 0
}

// complete reports whether file k has at least its size.
func (f *folder) complete(layout post.Layout, k uint64) bool {
	info, err := f.stat(FileName(k))
	return err == nil && uint64(info.Size()) >= layout.InFile(k)*post.LabelSize
}

// countIntactLabels returns how many of the labels of file k a run may build on. After a power cut, a file can have its
// new size, and zeros or old blocks in place of what was not synced. Some drives also lose what was synced, so the
// search goes back until it finds no more damage.
func (s *Session) countIntactLabels(
	ctx context.Context, f *os.File, k, labels uint64, isLastOfRun bool,
) (good uint64, _ error) {
	if _, err := s.referenceLabel(0); err != nil || labels == 0 { // it creates the labeler
		return 0, err
	}
	c := &fileCheck{name: FileName(k), first: s.layout.FirstOf(k), commitment: s.commitment, labeler: s.labeler}
	whole := labels == s.layout.InFile(k)
	// A complete next file shows that this one was synced, unless the next one belongs to another run.
	synced := whole && !isLastOfRun && s.folder.complete(s.layout, k+1)
	if synced && c.run(ctx, s.folder, []uint64{labels - 1}) == nil {
		return labels, nil
	}
	if err := c.checkOverwritable(s.folder, s.layout, k, labels); err != nil {
		if _, foreign := errors.AsType[*AlteredError](err); foreign && whole {
			err = nil // nothing is written to it, and checks report it
		}
		return labels, err
	}
	return c.countUntornLabels(ctx, s.folder, f, labels)
}

// countUntornLabels returns the number of labels before the damage at the end of a file.
func (c *fileCheck) countUntornLabels(ctx context.Context, dir *folder, f *os.File, labels uint64) (uint64, error) {
	for good := labels; good > 0; {
		first, err := c.firstTorn(ctx, dir, f, good)
		if err != nil || first == good {
			return good, err
		}
		good = first - first%SectorLabels
	}
	return 0, nil
}

// firstTorn returns a position in the first spoiled block of the maxUnsynced bytes before end; end if there is none.
func (c *fileCheck) firstTorn(ctx context.Context, dir *folder, f *os.File, end uint64) (first uint64, _ error) {
	from := (end - min(end, maxUnsynced/post.LabelSize)) / SectorLabels * SectorLabels
	tail := make([]byte, (end-from)*post.LabelSize)
	if _, err := dir.readLabels(c.name, f, tail, from*post.LabelSize); errors.Is(err, syscall.EIO) {
		return from, nil // a sector that was half written
	} else if err != nil {
		return 0, err
	}
	label := func(pos uint64) []byte { return tail[(pos-from)*post.LabelSize:][:post.LabelSize] }
	// A blank label is spoiled for certain. Before it, the last label of each block is compared with the computed one.
	var positions []uint64
	for first = from; first < end && !isBlank(label(first)); first++ {
		if (first+1)%tornLabels == 0 || first+1 == end {
			positions = append(positions, first)
		}
	}
	err := c.compute(ctx, positions, func(pos uint64, want [post.LabelSize]byte) error {
		if bytes.Equal(label(pos), want[:]) {
			return nil
		}
		first = pos
		return io.EOF // only to end the comparison
	})
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return first, err
}
