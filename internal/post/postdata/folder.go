package postdata

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/spacemeshos/post/shared"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	fileMode = 0o600
	dirMode  = 0o700
)

// FileName returns the name of label file k.
func FileName(k uint64) string { return shared.InitFileName(int(k)) }

// folder is an open directory of PoST data. Its files are regular files, never links. It changes only files of the
// process's user or of the directory's.
type folder struct {
	root  *os.Root
	path  string
	owner int
	dir   Dir
	// readOnly is why the work of proofs is not saved here. It is decided once.
	readOnly error
	decide   sync.Once
}

func (f *folder) close() { _ = f.root.Close() }

// watchCall marks system calls on the directory or its files, until done is called.
func (f *folder) watchCall() (done func()) { return diskwatch.Call(f.path) }

// closeFile closes a file that was only read. On FUSE and NFS even that waits for the server.
func (f *folder) closeFile(file *os.File) {
	defer f.watchCall()()
	_ = file.Close()
}

// names returns the names in the directory. It does not use the entries: another disk may be mounted on one.
func (f *folder) names() ([]string, error) {
	defer f.watchCall()()
	dir, err := f.root.Open(".")
	if err != nil {
		return nil, err
	}
	defer func() { _ = dir.Close() }()
	return dir.Readdirnames(-1)
}

// labelFile is a label file that exists. In this package, an index counts labels from the start of the whole data, a
// position counts them from the start of a file, and an offset counts bytes.
type labelFile struct {
	number uint64
	name   string
	size   uint64
	info   fs.FileInfo
}

// list returns the label files in numeric order.
func (f *folder) list() ([]labelFile, error) { return f.listNamed(FileName) }

// listNamed returns the files whose names a function makes of their numbers, in numeric order.
func (f *folder) listNamed(nameOf func(uint64) string) ([]labelFile, error) {
	names, err := f.names()
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", f.path, err)
	}
	var files []labelFile
	for _, name := range names {
		// shared.ParseFileIndex would compile a regular expression for each name, and a server has tens of thousands.
		digits, _, _ := strings.Cut(strings.TrimPrefix(name, "postdata_"), ".")
		number, err := strconv.ParseUint(digits, 10, 64)
		if err != nil || nameOf(number) != name {
			continue // not a label file
		}
		info, err := f.stat(name)
		if errors.Is(err, fs.ErrNotExist) { // a shrink has just deleted it
			continue
		}
		if err != nil {
			return nil, err
		}
		files = append(files, labelFile{number, name, uint64(info.Size()), info})
	}
	slices.SortFunc(files, func(a, b labelFile) int { return cmp.Compare(a.number, b.number) })
	return files, nil
}

// countLabels returns the number of complete labels in all label files.
func (f *folder) countLabels() (uint64, error) {
	files, err := f.list()
	var total uint64
	for _, file := range files {
		total += file.size
	}
	return total / post.LabelSize, err
}

// stat returns the file's info. It fails with ErrRefused for links, and files that are not regular.
func (f *folder) stat(name string) (fs.FileInfo, error) {
	defer f.watchCall()()
	info, err := f.root.Lstat(name)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(f.path, name)
	switch {
	case info.Mode()&fs.ModeSymlink != 0:
		to, _ := f.root.Readlink(name)
		return nil, fmt.Errorf("%w: %s is a link to %s, and PoST data is not read through links; "+
			"move the file there", ErrRefused, path, to)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%w: %s is not a regular file", ErrRefused, path)
	}
	return info, nil
}

var errReplaced = errors.New("was replaced while it was being opened")

// open opens a file to read it.
func (f *folder) open(name string) (*os.File, error) { return f.openFile(name, os.O_RDONLY) }

// openFile opens an existing regular file. For writing, the file must not belong to another user.
func (f *folder) openFile(name string, flag int) (*os.File, error) {
	defer f.watchCall()()
	seen, err := f.stat(name)
	if err == nil && flag != os.O_RDONLY {
		err = f.checkOwner(seen)
	}
	if err != nil {
		return nil, err
	}
	// The file may have been replaced since stat: a pipe must not block, and root follows
	// links within the directory.
	file, err := f.root.OpenFile(name, flag|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	if opened, err := file.Stat(); err != nil || !os.SameFile(seen, opened) {
		_ = file.Close()
		return nil, errors.Join(fmt.Errorf("%w: %s %w", ErrRefused, filepath.Join(f.path, name), errReplaced), err)
	}
	return file, nil
}

// openLabels opens a label file for writing and creates it if it is missing.
func (f *folder) openLabels(name string) (*os.File, error) {
	defer f.watchCall()()
	file, err := f.root.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, fileMode) // never follows a link
	if errors.Is(err, fs.ErrExist) {
		return f.openFile(name, os.O_RDWR)
	}
	f.forgetSlowRanges(name)
	return file, err
}

// remove deletes a label file or the metadata.
func (f *folder) remove(name string) error {
	defer f.watchCall()()
	info, err := f.stat(name)
	if err == nil {
		err = f.checkOwner(info)
	}
	if err != nil {
		return err
	}
	return f.root.Remove(name)
}

func (f *folder) metadata() (*post.Metadata, error) {
	raw, err := f.read(post.MetadataFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errclass.With(errclass.Metadata, fmt.Errorf("%w in %s", ErrMetadataMissing, f.path))
	}
	if err != nil {
		return nil, fmt.Errorf("read metadata: %w", err)
	}
	m, err := parseMetadata(raw)
	if err != nil {
		return nil, errclass.With(errclass.Metadata, fmt.Errorf("%s: %w", post.MetadataFile, err))
	}
	return m, nil
}

// parseMetadata accepts the file as an editor has saved it, because owners of PoST data often edit it by hand.
func parseMetadata(raw []byte) (*post.Metadata, error) {
	text, err := textfile.Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", post.ErrMetadata, err)
	}
	m, err := post.ParseMetadata(text)
	return m, textfile.WithLine(text, err)
}

// metadataAndLayout returns the metadata, and the layout that follows from it.
func (f *folder) metadataAndLayout() (*post.Metadata, post.Layout, error) {
	m, err := f.metadata()
	if err != nil {
		return nil, post.Layout{}, err
	}
	layout, err := m.Layout()
	return m, layout, err
}

// read returns the content of a small file.
func (f *folder) read(name string) ([]byte, error) {
	defer f.watchCall()()
	file, err := f.open(name)
	for try := 0; errors.Is(err, errReplaced) && try < 10; try++ { // other runs replace the metadata
		file, err = f.open(name)
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return io.ReadAll(io.LimitReader(file, maxSmall))
}

// maxSmall limits the size of all files but labels. Saved work for 4096 nonces has about 1 MiB.
const maxSmall = 4 << 20

func (f *folder) saveMetadata(m *post.Metadata) error {
	defer f.watchCall()()
	if err := atomicfile.ReplaceIn(f.root, post.MetadataFile, m.Encode(), fileMode); err != nil {
		return fmt.Errorf("save metadata in %s: %w", f.path, diskError(err))
	}
	return nil
}

// freeSpace returns the free space in bytes; ok is false if the filesystem does not report it.
func (f *folder) freeSpace() (bytes uint64, ok bool) {
	defer f.watchCall()()
	bytes, _, err := hostos.Space(f.path)
	return bytes, err == nil
}

// checkNoHardLinks fails with ErrRefused for a file with other hard links, which would be changed, too.
func checkNoHardLinks(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if sys, ok := hostos.InodeOf(info); ok && sys.Links > 1 {
		return fmt.Errorf("%w: %s has %d hard links, and writing would change them all; replace it with a copy",
			ErrRefused, file.Name(), sys.Links)
	}
	return nil
}
