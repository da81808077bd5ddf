package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"
)

const (
	// maxWindow is the largest window of zstd --long.
	maxWindow = 1 << 31
	// A file may expand to maxRatio times its size, plus slack. A history is mostly hashes and signatures, which do
	// not compress, but the empty pages of a short one do.
	maxRatio = 100
	slack    = 64 << 20

	sqliteMagic      = "SQLite format 3\x00"
	sqliteHeaderSize = 100
)

// decompress writes the content of a zstd file to databaseFile. After a failure, nothing of it remains.
func (w *workspace) decompress(ctx context.Context, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	file, err := f.Stat()
	if err != nil {
		return err
	}
	plain, err := zstd.NewReader(&meter{ctx, f, w.progress, Decompressing, 0, file.Size()},
		zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return err
	}
	defer plain.Close()
	err = w.write(databaseFile, 0, func(out io.Writer) error { return w.copyDatabase(out, plain, file.Size()) })
	if err == nil {
		return nil
	}
	_ = os.Remove(w.in(databaseFile + partial)) // no attempt resumes it
	if ctx.Err() != nil || errors.Is(err, ErrSpace) || errors.As(err, new(*os.PathError)) {
		return err
	}
	return damaged("decompress %s: %v", path, err)
}

// copyDatabase copies a SQLite file. It checks the size in the header before it writes anything.
func (w *workspace) copyDatabase(out io.Writer, plain io.Reader, compressedSize int64) error {
	in := bufio.NewReaderSize(plain, 1<<20)
	header, err := in.Peek(sqliteHeaderSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	size := databaseSize(header)
	if size == 0 {
		return errors.New("expected a file of snapshot export or a state.sql inside")
	}
	if size > maxRatio*compressedSize+slack {
		return fmt.Errorf("it expands to %d MiB, and the limit is %d times its size; if you trust it, decompress it "+
			"with zstd -d", size>>20, maxRatio)
	}
	if err := requireSpace(w.dir, size, "the decompressed file"); err != nil {
		return err
	}
	if _, err := io.CopyN(out, in, size); errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	// SQLite ignores preallocated space after its pages, but zstd's checksum follows that.
	if _, err := io.CopyN(io.Discard, in, slack); !errors.Is(err, io.EOF) {
		return cmp.Or(err, errors.New("more data follows the database"))
	}
	return nil
}

// databaseSize returns the size of a SQLite file by its header; 0 for other data.
func databaseSize(header []byte) int64 {
	const pageSizeAt, pageCountAt, maxPageSize = 16, 28, 1 << 16
	if len(header) < sqliteHeaderSize || !bytes.HasPrefix(header, []byte(sqliteMagic)) {
		return 0
	}
	pageSize := int64(binary.BigEndian.Uint16(header[pageSizeAt:]))
	if pageSize == 1 { // the largest size does not fit into the field
		pageSize = maxPageSize
	}
	return pageSize * int64(binary.BigEndian.Uint32(header[pageCountAt:]))
}
