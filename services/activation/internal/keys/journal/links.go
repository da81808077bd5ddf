package journal

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// anchorPrefix begins the name of an anchor: an empty directory that exists only until its file is replaced. A hard
// link can keep a replaced file with its inode, but no directory.
const anchorPrefix = "anchor-"

// anchorOf returns the name of a file's anchor.
func anchorOf(f *os.File) (string, error) {
	file, err := placeOf(f)
	return anchorPrefix + fmt.Sprintf("%.8x", sha256.Sum256([]byte(file))), err
}

// placeOfFile returns the place of a file in the journal's directory. A copy that was made with hard links has the same
// file, but never the same directories.
func (j *Journal) placeOfFile(f *os.File, anchor string) (string, error) {
	file, err := placeOf(f)
	if err != nil || file == "" {
		return "", err
	}
	dir, err := Place(j.dir)
	if err != nil {
		return "", err
	}
	beside, err := Place(filepath.Join(j.dir, anchor))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	return file + ", in " + dir + ", beside " + beside, nil
}

// createAnchor gives a new file its anchor, and returns the name.
func (j *Journal) createAnchor(f *os.File) (string, error) {
	anchor, err := anchorOf(f)
	if err != nil {
		return "", err
	}
	return anchor, os.MkdirAll(filepath.Join(j.dir, anchor), 0o700)
}

// removeAnchorsExcept turns all earlier files into ordinary backups. It must succeed before anything is signed that
// they lack.
func (j *Journal) removeAnchorsExcept(current string) error {
	dir, err := os.OpenRoot(j.dir)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	entries, err := fs.ReadDir(dir.FS(), ".")
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if name := entry.Name(); strings.HasPrefix(name, anchorPrefix) && name != current {
			if err := dir.RemoveAll(name); err != nil {
				return err
			}
		}
	}
	return hostos.SyncDir(dir)
}
