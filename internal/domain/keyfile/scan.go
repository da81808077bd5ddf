package keyfile

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Scanner finds what Load would find in a directory, but goes on after an invalid file. It reads only the files that
// have changed since its last scan. It is not safe for concurrent use.
type Scanner struct {
	Dir string
	// valid has the files of the last scan that need not be read again.
	valid map[string]scannedFile
}

type scannedFile struct {
	id      wire.NodeID
	version fileVersion
}

// fileVersion differs after a file was written or replaced, or has got another owner or mode.
type fileVersion struct {
	size              int64
	mode              fs.FileMode
	modified, changed int64
}

func versionOf(info fs.FileInfo) fileVersion {
	return fileVersion{
		size: info.Size(), mode: info.Mode(), modified: info.ModTime().UnixNano(), changed: changeTime(info).UnixNano(),
	}
}

// timeResolution is that of the coarsest file system. A file that is younger may change again and keep its times.
const timeResolution = 2 * time.Second

// Scan returns the names of the valid key files, and each reason for which Load would fail, except ErrNoKeys.
func (s *Scanner) Scan(now time.Time) (names map[wire.NodeID]string, faults []error) {
	files, err := keyFileNames(s.Dir)
	if err != nil {
		return nil, []error{err}
	}
	names = make(map[wire.NodeID]string, len(files))
	valid := make(map[string]scannedFile, len(files))
	for _, name := range files {
		file, err := s.scanFile(name)
		if err != nil {
			faults = append(faults, err)
			continue
		}
		if now.Sub(time.Unix(0, file.version.changed)).Abs() > timeResolution {
			valid[name] = file
		}
		if other, found := names[file.id]; found {
			faults = append(faults, fmt.Errorf("%w: %s and %s", ErrDuplicate, other, name))
			continue
		}
		names[file.id] = NameOf(name)
	}
	s.valid = valid
	return names, faults
}

func (s *Scanner) scanFile(name string) (scannedFile, error) {
	info, err := os.Stat(filepath.Join(s.Dir, name))
	if err != nil {
		return scannedFile{}, fmt.Errorf("read identity: %w", err)
	}
	version := versionOf(info)
	if known, found := s.valid[name]; found && known.version == version {
		return known, nil
	}
	file, err := Read(s.Dir, name)
	if err != nil {
		return scannedFile{}, err
	}
	return scannedFile{id: file.Key.NodeID(), version: version}, nil
}
