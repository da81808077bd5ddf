package postdata

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// Stored describes how much of an identity's data is on disk, by the sizes of its files.
type Stored struct {
	Layout post.Layout
	// Labels is the number of labels on disk; Layout.Labels is the total.
	Labels uint64
	// Complete is true if all labels and the VRF nonce exist, so that the data can be used for
	// proving.
	Complete bool
}

// Measure reads the sizes of the files that the metadata describes. It fails with post.ErrMetadata
// if the metadata is invalid.
func Measure(dir Dir, m *post.Metadata) (Stored, error) {
	layout, err := m.Layout()
	if err != nil {
		return Stored{}, err
	}
	f, err := dir.open()
	if err != nil {
		return Stored{}, err
	}
	defer f.close()
	s := Stored{Layout: layout, Complete: m.Nonce != nil}
	for k := range layout.Files {
		st, err := f.stat(FileName(k))
		if errors.Is(err, ErrRefused) {
			return Stored{}, err
		}
		if err != nil {
			s.Complete = false
			continue
		}
		s.Labels += min(uint64(st.Size())/post.LabelSize, layout.InFile(k))
		s.Complete = s.Complete && uint64(st.Size()) == layout.InFile(k)*post.LabelSize
	}
	return s, nil
}
