package payout

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// journalVersion is the format of the journal, which its first line states.
const journalVersion = 1

// journal is an account's file of records, with one JSON object in each line. It is only appended to, by the process
// that has its lock.
type journal struct {
	path string
	// file is nil until the journal exists.
	file *os.File
	// size is the length of the complete lines. What follows was cut off by a crash, and so has had no effect.
	size    int64
	unsaved []record
}

// openJournal locks the journal, and passes its records to apply. It creates nothing.
func openJournal(path string, apply func(record) error) (*journal, error) {
	j := &journal{path: path}
	err := j.lock(0)
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	} else if err != nil {
		return nil, err
	}
	if err := j.read(apply); err != nil {
		return nil, errors.Join(err, j.close())
	}
	return j, nil
}

func (j *journal) lock(flags int) error {
	file, err := os.OpenFile(j.path, os.O_RDWR|flags, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return ErrLocked
	} else if err != nil {
		return err
	}
	if err = hostos.Lock(file); err == nil {
		j.file = file
		return nil
	}
	_ = file.Close()
	if errors.Is(err, hostos.ErrLocked) {
		return ErrLocked
	}
	return fmt.Errorf("lock %s: %w", j.path, err)
}

func (j *journal) read(apply func(record) error) error {
	lines := bufio.NewReader(j.file)
	for number := 1; ; number++ {
		text, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var r record
		switch err = json.Unmarshal(text, &r); {
		case err != nil:
		case number == 1 && r.Version != journalVersion:
			err = fmt.Errorf("it has format %d, and this release reads format %d", r.Version, journalVersion)
		default:
			err = apply(r)
		}
		if err != nil {
			return fmt.Errorf("%w: %s, line %d: %w", ErrJournal, j.path, number, err)
		}
		j.size += int64(len(text))
	}
}

// save returns when all records are on disk.
func (j *journal) save() error {
	if len(j.unsaved) == 0 {
		return nil
	}
	if j.file == nil {
		if err := j.create(); err != nil {
			return err
		}
	}
	records := j.unsaved
	if j.size == 0 {
		records = append([]record{{Version: journalVersion}}, records...)
	}
	var text bytes.Buffer
	for _, r := range records {
		if err := json.NewEncoder(&text).Encode(r); err != nil {
			return err
		}
	}
	if err := j.file.Truncate(j.size); err != nil {
		return err
	}
	if _, err := j.file.WriteAt(text.Bytes(), j.size); err != nil {
		return err
	}
	if err := j.file.Sync(); err != nil {
		return err
	}
	j.size += int64(text.Len())
	j.unsaved = nil
	return nil
}

func (j *journal) create() error {
	dir := filepath.Dir(j.path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := j.lock(os.O_CREATE | os.O_EXCL); err != nil {
		return err
	}
	return errors.Join(atomicfile.SyncDir(dir), atomicfile.SyncDir(filepath.Dir(dir)))
}

func (j *journal) close() error {
	if j.file == nil {
		return nil
	}
	return hostos.Release(j.file)
}
