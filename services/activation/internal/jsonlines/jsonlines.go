package jsonlines

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// File is the path of a file with values of T.
type File[T any] string

// IsMissing reports whether the file does not exist.
func (f File[T]) IsMissing() bool {
	_, err := os.Stat(string(f))
	return errors.Is(err, fs.ErrNotExist)
}

// Read returns the values. A missing file has none.
func (f File[T]) Read() (values []T, _ error) {
	content, err := os.ReadFile(string(f))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for line := range bytes.Lines(content) {
		var value T
		if json.Unmarshal(line, &value) == nil {
			values = append(values, value)
		}
	}
	return values, nil
}

// Append returns when the values are on disk.
func (f File[T]) Append(values []T) error {
	if len(values) == 0 {
		return nil
	}
	content := bytes.NewBufferString("\n") // it ends a line that a crash has cut off
	for i := range values {
		if err := json.NewEncoder(content).Encode(&values[i]); err != nil {
			return err
		}
	}
	out, err := os.OpenFile(string(f), os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return f.create(content.Bytes())
	}
	if err != nil {
		return err
	}
	_, err = out.Write(content.Bytes())
	return errors.Join(err, out.Sync(), out.Close())
}

func (f File[T]) create(content []byte) error {
	if err := os.MkdirAll(filepath.Dir(string(f)), 0o700); err != nil {
		return err
	}
	return atomicfile.Create(string(f), content, 0o600)
}
