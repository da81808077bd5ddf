package historyfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
)

// maxLine is the most bytes of a line, enough for an active set of millions of ATXs.
const maxLine = 512 << 20

// lines reads a file of a recording in its order. Empty lines are skipped, but counted.
func lines(ctx context.Context, path string, visit func(*rowfile.Fields) bool) error {
	file, err := os.Open(path)
	if err != nil {
		return &history.Error{Path: path, Err: rowfile.WithoutPath(err)}
	}
	defer file.Close()
	zip, err := gzip.NewReader(file)
	if err != nil {
		return &history.Error{Path: path, Err: gzipError(err)}
	}
	scanner := bufio.NewScanner(zip)
	line := 1
	scanner.Buffer(nil, maxLine)
	for ; scanner.Scan() && scanner.Err() == nil && ctx.Err() == nil; line++ {
		if len(bytes.TrimSpace(scanner.Bytes())) == 0 {
			continue
		}
		f := &rowfile.Fields{Place: history.Place{File: filepath.Base(path), Line: line}}
		if f.Values, f.Err = object(scanner.Bytes()); f.Err != nil || !visit(f) {
			return lineError(path, f)
		}
	}
	if err := scanner.Err(); err != nil {
		return &history.Error{Path: path, Line: line, Err: gzipError(err)}
	}
	return ctx.Err()
}

// lineError returns the error of a line of a file, or nil.
func lineError(path string, f *rowfile.Fields) error {
	if f.Err == nil {
		return nil
	}
	return &history.Error{Path: path, Line: f.Place.Line, Err: f.Err}
}

// gzipError describes an error of gzip.
func gzipError(err error) error {
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return errors.New("the file is truncated")
	case errors.Is(err, gzip.ErrChecksum):
		return errors.New("the file was altered: its checksum does not match")
	case errors.Is(err, gzip.ErrHeader):
		return errors.New("not a gzip file")
	}
	return fmt.Errorf("the file is damaged: %w", err)
}

// object decodes a JSON object, with numbers as json.Number.
func object(raw []byte) (map[string]any, error) {
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	var values map[string]any
	if err := dec.Decode(&values); err != nil {
		if errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("the line is truncated")
		}
		return nil, fmt.Errorf("not a JSON object: %w", err)
	}
	if values == nil {
		return nil, errors.New("not a JSON object")
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("more than one JSON object in the line")
	}
	return values, nil
}
