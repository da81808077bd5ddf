package postdata

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/smeshery/smeshery/pkg/post"
)

// surveySize is about the number of files that a survey reads, and of labels in each.
const surveySize = 16

// survey counts labels. Blank ones repeat one byte, as erased blocks do. Wrong ones could be labels of other data.
type survey struct{ right, wrong, blank, unreadable uint64 }

func (s *survey) bad() uint64 { return s.wrong + s.blank + s.unreadable }

func (s *survey) mostlyRight() bool { return s.right >= s.bad() }

func (s *survey) foreign() bool { return s.right == 0 && s.wrong > 0 }

// count reads a label, and reports whether it is right.
func (s *survey) count(dir *folder, name string, f *os.File, pos uint64, want [post.LabelSize]byte) bool {
	var got [post.LabelSize]byte
	switch _, err := dir.readLabels(name, f, got[:], pos*post.LabelSize); {
	case err != nil:
		s.unreadable++
	case got == want:
		s.right++
		return true
	case blank(got[:]):
		s.blank++
	default:
		s.wrong++
	}
	return false
}

func blank(label []byte) bool { return bytes.Count(label, label[:1]) == len(label) }

// Foreign fails if the directory has labels, but none of a sample is that of the metadata. Then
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
			"%w: no label in %s is that of identity %s; restore the right %s, or delete the data with post reset",
			ErrRefused, dir, m.NodeID, post.MetadataFile)
	}
	return err
}

// MostlyRight reports whether at least half of a sample of the labels are those of the metadata. Then wrong ones are
// damage that Repair can fix.
func MostlyRight(dir Dir, m *post.Metadata, cost post.Scrypt) bool {
	f, err := dir.open()
	if err != nil {
		return false
	}
	defer f.close()
	s, err := f.survey(m, cost)
	return err == nil && s.mostlyRight()
}

func (f *folder) survey(m *post.Metadata, cost post.Scrypt) (s survey, _ error) {
	layout, e1 := m.Layout()
	labeler, e2 := post.NewLabeler(cost)
	files, e3 := f.list()
	err := errors.Join(e1, e2, e3)
	for i := 0; i < len(files) && err == nil; i += 1 + len(files)/surveySize {
		file := files[i]
		c := fileCheck{
			name: file.name, first: layout.FirstOf(file.number), commitment: post.Commitment(m.NodeID, m.CommitmentATX),
			labeler: labeler,
		}
		err = s.add(f, &c, file.size/post.LabelSize)
	}
	return s, err
}

func (s *survey) add(dir *folder, c *fileCheck, labels uint64) error {
	f, err := dir.open(c.name)
	if err != nil {
		return err
	}
	defer dir.closeFile(f)
	positions := onePerBlock(0, labels, 1+labels/surveySize)
	clear(positions[:min(labels, 1)]) // the first label is the last that a power cut spoils
	return c.compute(context.Background(), positions, func(pos uint64, want [post.LabelSize]byte) error {
		s.count(dir, c.name, f, pos, want)
		return nil
	})
}
