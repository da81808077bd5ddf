package postdata

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"io/fs"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/hostos"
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
		size := uint64(st.Size())
		want := layout.InFile(k) * post.LabelSize
		growing := size > want && size <= f.largestAllowedLayout(layout).InFile(k)*post.LabelSize
		if size != want && !growing {
			s.Complete = false
		}
	}
	return s, nil
}

// Files describes the label files of a directory, as contract.LabelFiles does.
type Files struct {
	Bytes, Extent, Stamp, Origin uint64
	// FileSystems are those on which the files lie, as hostos.FileSystem names them. Bind mounts can make them several.
	FileSystems []string
}

// ListFiles reads the sizes and times of the label files, also of hidden ones. Without valid metadata, the result has
// only Bytes.
func ListFiles(dir Dir) (all Files, _ error) {
	f, err := dir.open()
	if err != nil {
		return all, err
	}
	defer f.close()
	_, layout, metadataErr := f.metadataAndLayout()
	files, err := f.listWithHidden()
	stamp := fnv.New64()
	for _, file := range files {
		all.Bytes += file.size
		if metadataErr != nil || file.size == 0 {
			continue
		}
		// Extent is where the last file ends in the whole data. Origin identifies the first file on its disk, and Stamp
		// changes whenever a file of the layout does.
		all.Extent = file.number*layout.LabelsPerFile*post.LabelSize + file.size
		all.Origin = cmp.Or(all.Origin, hostos.Origin(file.info))
		if file.number < layout.Files {
			fmt.Fprintln(stamp, file.number, file.size, file.info.ModTime().UnixNano())
			all.Stamp = stamp.Sum64()
		}
	}
	if err != nil {
		return all, err
	}
	all.FileSystems, err = f.fileSystemsOf(files)
	return all, err
}

func (f *folder) fileSystemsOf(files []labelFile) (names []string, _ error) {
	defer f.watchCall()()
	seen := make(map[uint64]bool)
	for _, file := range files {
		inode, _ := hostos.InodeOf(file.info) // without one, all files are on one drive
		if seen[inode.Device] {
			continue
		}
		name, err := hostos.FileSystem(filepath.Join(f.path, file.name))
		if errors.Is(err, fs.ErrNotExist) { // a shrink has just deleted it
			continue
		}
		if err != nil {
			return nil, err
		}
		seen[inode.Device] = true
		names = append(names, name)
	}
	return names, nil
}
