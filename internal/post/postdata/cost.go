package postdata

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/smeshery/smeshery/pkg/post"
)

// maxFoundCost is the largest scrypt cost that FindCost tries. It needs 64 MiB.
const maxFoundCost = 1 << 16

// costFiles is the number of files that FindCost reads: some may be damaged.
const costFiles = 3

// FindCost returns the scrypt cost of a directory's labels, which the metadata does not have. It
// recomputes the first labels of some files with each cost until one of them is equal. It fails with an
// *AlteredError if none is.
func FindCost(dir Dir, m *post.Metadata) (post.Scrypt, error) {
	f, err := dir.open()
	if err != nil {
		return post.Scrypt{}, err
	}
	defer f.close()
	layout, err := m.Layout()
	if err != nil {
		return post.Scrypt{}, err
	}
	var first error
	for k, read := uint64(0), 0; k < layout.Files && read < costFiles; k++ {
		cost, err := f.findCost(m, FileName(k), layout.FirstOf(k))
		if err == nil {
			return cost, nil
		}
		if !errors.Is(err, fs.ErrNotExist) { // other machines may have the first files
			read++
		}
		first = cmp.Or(first, err)
	}
	return post.Scrypt{}, first
}

// findCost is FindCost for the file whose labels begin at start.
func (f *folder) findCost(m *post.Metadata, name string, start uint64) (post.Scrypt, error) {
	file, err := f.open(name)
	if err != nil {
		return post.Scrypt{}, fmt.Errorf("read labels: %w", err)
	}
	defer func() { _ = file.Close() }()
	stored, err := io.ReadAll(io.LimitReader(file, 8*post.LabelSize))
	if err != nil {
		return post.Scrypt{}, fmt.Errorf("read labels: %w", err)
	}
	labels := make([]byte, len(stored)/post.LabelSize*post.LabelSize)
	for cost := (post.Scrypt{N: 2, R: 1, P: 1}); cost.N <= maxFoundCost; cost.N *= 2 {
		labeler, err := post.NewLabeler(cost)
		if err != nil {
			return post.Scrypt{}, err
		}
		labeler.Range(post.Commitment(m.NodeID, m.CommitmentATX), start, labels, nil)
		for i := 0; i < len(labels); i += post.LabelSize {
			if bytes.Equal(labels[i:i+post.LabelSize], stored[i:i+post.LabelSize]) {
				return cost, nil
			}
		}
	}
	return post.Scrypt{}, &AlteredError{
		File: name, Reason: "its labels do not match the metadata's identity and commitment",
	}
}
