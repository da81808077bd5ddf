package postdata

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// ErrForeign means that data is only read, because another user owns it. It is an ErrRefused.
var ErrForeign = fmt.Errorf("%w", ErrRefused)

// Changeable fails with ErrForeign if another user owns a directory or its PoST data.
func Changeable(dir Dir) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	return f.checkChangeable()
}

// checkChangeable fails if the directory, or one of its files of PoST data, belongs to a user whose data is only read.
func (f *folder) checkChangeable() error {
	if f.dir.owned && f.owner != os.Geteuid() {
		return foreign(f.path, f.owner)
	}
	names, err := f.names()
	if err != nil {
		return err
	}
	for _, name := range names {
		if !strings.HasPrefix(name, "postdata_") {
			continue
		}
		info, err := f.stat(name)
		if err != nil {
			continue // the code that uses the file reports this error
		}
		if err := f.checkOwner(info); err != nil {
			return err
		}
	}
	return nil
}

func (f *folder) checkOwner(info fs.FileInfo) error {
	if user := owner(info); user != os.Geteuid() && user != f.owner {
		return foreign(filepath.Join(f.path, info.Name()), user)
	}
	return nil
}

// withWork calls use with the directory for the work of proofs: this one, or its spare one if it cannot be changed.
func (f *folder) withWork(use func(*folder) error) error {
	f.decide.Do(func() {
		err := f.checkChangeable()
		defer f.watchCall()()
		f.readOnly = cmp.Or(err, hostos.Writable(f.path))
	})
	switch {
	case f.readOnly == nil:
		return use(f)
	case f.dir.spare == "":
		return f.readOnly
	}
	spare, err := At(f.dir.spare).openOrCreate()
	if err != nil {
		return err
	}
	defer spare.close()
	return use(spare)
}

// readWork returns the saved work of a proof.
func (f *folder) readWork() (content []byte, err error) {
	err = f.withWork(func(in *folder) (err error) {
		content, err = in.read(provingFile)
		return err
	})
	return content, err
}

// saveWork replaces the saved work of a proof.
func (f *folder) saveWork(content []byte) error {
	return f.withWork(func(in *folder) error {
		defer in.watchCall()()
		return atomicfile.ReplaceIn(in.root, provingFile, content, fileMode)
	})
}

// removeWork deletes the saved work of a proof, if there is any.
func (f *folder) removeWork() error {
	err := f.withWork(func(in *folder) error { return in.remove(provingFile) })
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, f.readOnly) {
		return nil
	}
	return err
}

func owner(info fs.FileInfo) int {
	if sys, ok := hostos.InodeOf(info); ok {
		return int(sys.UID)
	}
	return -1
}

func foreign(path string, user int) error {
	return fmt.Errorf("%w: %s belongs to user %d, and this process runs as user %d, so the data is read-only; "+
		"change it as that user", ErrForeign, path, user, os.Geteuid())
}
