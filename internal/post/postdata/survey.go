package postdata

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/bits"
	"os"
	"slices"
	"syscall"

	"github.com/smeshery/smeshery/pkg/post"
)

// surveySize is about the number of files that a survey reads, and of labels in each.
const surveySize = 16

// survey counts labels. Blank ones repeat one byte, as erased blocks do. Wrong ones could be labels of other data.
type survey struct {
	right, wrong, blank, unreadable uint64
	// failed counts the unreadable ones outside the slow ranges.
	failed uint64
}

func (s *survey) bad() uint64 { return s.wrong + s.blank + s.unreadable }

func (s *survey) mostlyRight() bool { return s.right >= s.wrong+s.blank }

func (s *survey) foreign() bool { return s.right == 0 && s.wrong > 0 }

// count reads labels, and returns the positions of the right ones. It computes only those that could be right.
func (s *survey) count(
	ctx context.Context, dir *folder, c *fileCheck, f *os.File, positions []uint64,
) (map[uint64]bool, error) {
	right := make(map[uint64]bool)
	labels := make(map[uint64][]byte)
	for _, pos := range positions {
		if err := c.yieldOrCancel(ctx); err != nil {
			return nil, err
		}
		label, err := s.read(dir, c.name, f, pos)
		if err != nil {
			return nil, err
		}
		labels[pos] = label
	}
	positions = slices.DeleteFunc(slices.Clone(positions), func(pos uint64) bool { return labels[pos] == nil })
	return right, c.compute(ctx, positions, func(pos uint64, want [post.LabelSize]byte) error {
		right[pos] = bytes.Equal(labels[pos], want[:])
		if right[pos] {
			s.right++
		} else {
			s.wrong++
		}
		return nil
	})
}

// read returns a label, or counts it as blank or unreadable. It fails if the whole disk is lost.
func (s *survey) read(dir *folder, name string, f *os.File, pos uint64) ([]byte, error) {
	got := make([]byte, post.LabelSize)
	knownSlow := dir.overlapsSlowRange(name, pos*post.LabelSize, post.LabelSize)
	switch _, err := dir.readLabels(name, f, got, pos*post.LabelSize); {
	case knownSlow:
		s.unreadable++
	case err != nil:
		s.unreadable++
		s.failed++
		// A file has a million sectors, so the disk is probed only after 1, 2, 4, 8 and so on failures.
		if bits.OnesCount64(s.failed) == 1 {
			return nil, dir.checkDiskReadable()
		}
	case isBlank(got):
		s.blank++
	default:
		return got, nil
	}
	return nil, nil
}

func isBlank(label []byte) bool { return bytes.Count(label, label[:1]) == len(label) }

// Foreign fails if the directory has labels, but none of a sample matches the metadata. Then
// the metadata is more likely wrong than the labels, and they must not be replaced or continued.
func Foreign(dir Dir, m *post.Metadata, cost post.Scrypt) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	s, err := f.survey(m, cost)
	if s.foreign() {
		return fmt.Errorf(
			"%w: no label in %s belongs to identity %s; restore the right %s, or delete the data with post reset",
			ErrRefused, dir, m.NodeID, post.MetadataFile)
	}
	return err
}

// MostlyRight reports whether at least half of a sample of the labels match the metadata. Then wrong ones are
// damage that Repair can fix. Unreadable labels do not count, and it fails if there are no others.
func MostlyRight(dir Dir, m *post.Metadata, cost post.Scrypt) (bool, error) {
	f, err := dir.open()
	if err != nil {
		return false, err
	}
	defer f.close()
	s, err := f.survey(m, cost)
	if err == nil && s.right+s.wrong+s.blank == 0 {
		err = fmt.Errorf("no sampled label can be read: %w", syscall.EIO)
	}
	return s.mostlyRight(), err
}

// survey counts the right and the wrong labels in a sample of the files.
func (f *folder) survey(m *post.Metadata, cost post.Scrypt) (found survey, _ error) {
	layout, layoutErr := m.Layout()
	labeler, costErr := post.NewLabeler(cost)
	files, listErr := f.list()
	if err := errors.Join(layoutErr, costErr, listErr); err != nil {
		return found, err
	}
	stride := 1 + len(files)/surveySize
	for i := 0; i < len(files); i += stride {
		file := files[i]
		c := fileCheck{
			name: file.name, first: layout.FirstOf(file.number), commitment: post.Commitment(m.NodeID, m.CommitmentATX),
			labeler: labeler,
		}
		if err := found.add(f, &c, file.size/post.LabelSize); err != nil {
			return found, err
		}
	}
	return found, nil
}

// add counts a sample of a file with so many labels.
func (s *survey) add(dir *folder, c *fileCheck, labels uint64) error {
	f, err := dir.open(c.name)
	if err != nil {
		return err
	}
	defer dir.closeFile(f)
	positions := onePerBlock(0, labels, 1+labels/surveySize)
	if labels > 0 {
		positions[0] = 0 // the first label is the last that a power cut spoils
	}
	_, err = s.count(context.Background(), dir, c, f, positions)
	return err
}
