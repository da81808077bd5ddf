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
		size, want := uint64(st.Size()), layout.InFile(k)*post.LabelSize
		s.Complete = s.Complete && (size == want || size > want && size <= f.limit(layout).InFile(k)*post.LabelSize)
	}
	return s, nil
}

// Excess describes the labels that a smaller layout has no place for.
type Excess struct {
	// Files are the names of the files to delete or to shorten, in their order.
	Files []string
	Bytes uint64
}

// Beyond returns what a run with the layout would delete; with the zero layout, what Reset would. It fails
// with ErrLocked if the directory is in use, so that an operator is not asked in vain.
func Beyond(dir Dir, layout post.Layout) (e Excess, err error) {
	f, err := dir.open()
	if err != nil {
		return e, err
	}
	defer f.close()
	unlock, err := f.lock()
	if err != nil {
		return e, err
	}
	defer unlock()
	files, err := f.list()
	for _, file := range files {
		var retained uint64
		if file.number < layout.Files {
			retained = layout.InFile(file.number) * post.LabelSize
		}
		if file.size > retained {
			e.Files, e.Bytes = append(e.Files, file.name), e.Bytes+file.size-retained
		}
	}
	return e, err
}
