package snapshot

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Files of a workspace. A file without the suffix partial is complete.
const (
	downloadFile = "download"
	versionFile  = "download.json"
	databaseFile = "snapshot.sql"
	checksumFile = "sha256" // of the file from which databaseFile was decompressed
	lockFile     = "LOCK"
	partial      = ".part"
)

var errDownload = errors.New("download")

// workspace is a directory for the copies of one snapshot. It is only created when one is needed.
type workspace struct {
	dir      string
	progress Progress
	lock     *os.File
	// sum is set by obtain.
	sum download.Checksum
}

func newWorkspace(parent, from string, progress Progress) *workspace {
	if file, err := os.Stat(from); err == nil {
		from = fmt.Sprint(filepath.Base(from), file.Size(), file.ModTime().UnixNano())
	}
	sum := wire.Sum([]byte(from))
	return &workspace{dir: filepath.Join(parent, fmt.Sprintf("snapshot-%x", sum[:6])), progress: progress}
}

func isURL(from string) bool { return strings.Contains(from, "://") }

func (w *workspace) in(name string) string { return filepath.Join(w.dir, name) }

func (w *workspace) has(name string) bool {
	_, err := os.Stat(w.in(name))
	return err == nil
}

func (w *workspace) open() (err error) {
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	if w.lock, err = os.OpenFile(w.in(lockFile), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return err
	}
	if err := hostos.Lock(w.lock); err != nil {
		return fmt.Errorf("another import is using %s; give each its own --work-dir: %w", w.dir, err)
	}
	return nil
}

func (w *workspace) close() {
	if w.lock != nil {
		_ = hostos.Release(w.lock)
	}
}

func (w *workspace) remove() error {
	if w.lock == nil {
		return nil
	}
	return os.RemoveAll(w.dir)
}

// obtain returns the path of the SQLite file. Nothing parses a file before it has the expected checksum.
func (w *workspace) obtain(ctx context.Context, from string, expected download.Checksum) (string, error) {
	if err := download.RequireHTTPS(from); err != nil && len(expected) == 0 { // also if an earlier attempt has a copy
		return "", needsChecksum(err)
	}
	if !isURL(from) {
		if compressed, err := isCompressed(from); err != nil || !compressed {
			return w.unpack(ctx, from, expected)
		}
	}
	if err := w.open(); err != nil {
		return "", err
	}
	w.sum, _ = os.ReadFile(w.in(checksumFile)) // without it, the file is obtained again
	isUnpacked := w.has(databaseFile) && len(w.sum) > 0
	if isUnpacked && expected.Match(w.sum) == nil {
		return w.in(databaseFile), nil
	}
	if err := os.RemoveAll(w.in(databaseFile)); err != nil {
		return "", err
	}
	if !isURL(from) {
		return w.unpack(ctx, from, expected)
	}
	return w.downloadAndUnpack(ctx, from, expected)
}

func needsChecksum(cause error) error {
	return fmt.Errorf("%w; add --sha256 with the hash that the snapshot's author gave you, or use an https URL",
		cause)
}

// downloadAndUnpack is unpack for a URL. It uses a complete download of an earlier attempt.
func (w *workspace) downloadAndUnpack(ctx context.Context, from string, expected download.Checksum) (string, error) {
	if !w.has(downloadFile) {
		err := w.download(ctx, from, len(expected) > 0)
		if errors.Is(err, download.ErrPlainHTTP) {
			return "", needsChecksum(err)
		}
		if err != nil {
			return "", fmt.Errorf("%w: %w", errDownload, err)
		}
	}
	path, err := w.unpack(ctx, w.in(downloadFile), expected)
	// A server may have sent an error page. The next attempt must ask it again.
	isWrongFile := errors.Is(err, ErrDamaged) || errors.Is(err, download.ErrChecksum)
	if isWrongFile || w.has(databaseFile) { // the decompressed copy replaces the download
		err = errors.Join(err, os.Remove(w.in(downloadFile)))
	}
	return path, err
}

// unpack checks a file, and returns its path, or the path of its decompressed copy.
func (w *workspace) unpack(ctx context.Context, path string, expected download.Checksum) (string, error) {
	compressed, err := isCompressed(path)
	if err != nil {
		return "", err
	}
	if w.sum, err = Checksum(ctx, path, w.progress); err != nil {
		return "", err
	}
	if err := expected.Match(w.sum); err != nil || !compressed {
		return path, err
	}
	if err := atomicfile.Replace(w.in(checksumFile), w.sum, 0o600); err != nil {
		return "", err
	}
	return w.in(databaseFile), w.decompress(ctx, path)
}

func isCompressed(path string) (bool, error) {
	f, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer f.Close()
	start := make([]byte, zstd.HeaderMaxSize)
	n, err := io.ReadFull(f, start)
	if errors.As(err, new(*os.PathError)) {
		return false, err // a read error must not count as damage, for which a download is removed
	}
	if bytes.HasPrefix(start, []byte(sqliteMagic)) {
		return false, nil
	}
	if n > 0 && new(zstd.Header).Decode(start[:n]) == nil {
		return true, nil
	}
	const expected = "a file from snapshot export or a state.sql, optionally compressed with zstd"
	return false, errors.Join(damaged("%s: expected %s", path, expected), err)
}

// download continues a partial download if the server still has the same file.
func (w *workspace) download(ctx context.Context, url string, hasChecksum bool) error {
	open := download.OpenHTTPS
	if hasChecksum {
		open = download.Open
	}
	var known download.Version
	offset := int64(0)
	raw, _ := os.ReadFile(w.in(versionFile)) // without it, the download starts again
	if file, err := os.Stat(w.in(downloadFile + partial)); err == nil && json.Unmarshal(raw, &known) == nil {
		offset = file.Size()
	}
	body, err := open(ctx, url, offset, known)
	if errors.Is(err, download.ErrChanged) {
		offset = 0
		body, err = open(ctx, url, offset, known)
	}
	if err != nil {
		return err
	}
	defer body.Close()
	return w.write(downloadFile, offset, func(out io.Writer) error {
		if err := requireSpace(w.dir, max(0, body.Version.Size-offset), "the download"); err != nil {
			return err
		}
		raw, err := json.Marshal(body.Version)
		if err != nil {
			return err
		}
		if err := atomicfile.Replace(w.in(versionFile), raw, 0o600); err != nil {
			return err
		}
		_, err = io.Copy(out, &meter{ctx, body, w.progress, Downloading, offset, max(0, body.Version.Size)})
		return err
	})
}

// write fills the partial file from an offset on, and renames it when it is complete.
func (w *workspace) write(name string, offset int64, fill func(io.Writer) error) error {
	f, err := os.OpenFile(w.in(name+partial), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	if err = f.Truncate(offset); err == nil {
		err = fill(&spaceGuard{file: f, dir: w.dir})
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(w.in(name+partial), w.in(name))
}

// spaceGuard writes a file, and fails before the disk is full: a server may send without end.
type spaceGuard struct {
	file      *os.File
	dir       string
	unchecked int
}

// Write implements io.Writer.
func (s *spaceGuard) Write(p []byte) (int, error) {
	s.unchecked += len(p)
	if s.unchecked > reserve/4 {
		if err := requireSpace(s.dir, 0, filepath.Base(s.file.Name())); err != nil {
			return 0, err
		}
		s.unchecked = 0
	}
	return s.file.Write(p)
}

// meter reports how many bytes were read, and fails when ctx ends.
type meter struct {
	ctx         context.Context //nolint:containedctx // io.Reader has no context
	in          io.Reader
	progress    Progress
	step        string
	done, total int64
}

// Read implements io.Reader.
func (m *meter) Read(p []byte) (int, error) {
	if err := context.Cause(m.ctx); err != nil {
		return 0, err
	}
	n, err := m.in.Read(p)
	m.done += int64(n)
	m.progress.report(m.step, m.done, m.total)
	return n, err
}
