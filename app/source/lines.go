package source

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
)

// maxLine is the most bytes of a line, enough for an active set of millions of ATXs.
const maxLine = 512 << 20

// lines reads a file of a recording in its order. Empty lines are skipped, but counted.
func lines(ctx context.Context, path string, visit func(*fields) bool) error {
	file, err := os.Open(path)
	if err != nil {
		return &Error{Path: path, Err: withoutPath(err)}
	}
	defer file.Close()
	zip, err := gzip.NewReader(file)
	if err != nil {
		return &Error{Path: path, Err: gzipError(err)}
	}
	scanner := bufio.NewScanner(zip)
	line := 1
	scanner.Buffer(nil, maxLine)
	for ; scanner.Scan() && scanner.Err() == nil && ctx.Err() == nil; line++ {
		if len(bytes.TrimSpace(scanner.Bytes())) == 0 {
			continue
		}
		f := &fields{place: Place{filepath.Base(path), line}}
		if f.values, f.err = object(scanner.Bytes()); f.err != nil || !visit(f) {
			return f.errorIn(path)
		}
	}
	if err := scanner.Err(); err != nil {
		return &Error{path, line, gzipError(err)}
	}
	return ctx.Err()
}

// errorIn returns the error of a line of a file, or nil.
func (f *fields) errorIn(path string) error {
	if f.err == nil {
		return nil
	}
	return &Error{path, f.place.Line, f.err}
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
