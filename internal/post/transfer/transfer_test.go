package transfer

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

var permitted = Copy{Disk: "d1", Dir: "/mnt/d1/a b&c", Node: wire.NodeID{1}}

// source is a running Server with one copy of random labels, which one key may read.
type source struct {
	postdata.Local
	t               testing.TB
	meta            *post.Metadata
	server          *Server
	described       contract.LabelServer
	certDir         string
	permittedReader credentials
	requests        atomic.Int32
	// beforeRead may delay a read from the disk, or let it fail.
	beforeRead atomic.Pointer[readHook]
	// cutOff is why its worker cannot report.
	cutOff atomic.Pointer[error]
}

type readHook func(ctx context.Context, k, offset uint64) error

// credentials are those of a storage worker that has joined a node.
type credentials struct{ dir, key string }

func enroll(t testing.TB) credentials {
	registry, err := enrollment.Open(t.TempDir(), make([]byte, ed25519.SeedSize), time.Now)
	require.NoError(t, err)
	token, _, err := registry.Invite(enrollment.Worker{Server: "rack1", Role: contract.StorageRole})
	require.NoError(t, err)
	key, err := mtls.NewKey()
	require.NoError(t, err)
	chain, err := registry.Join(token, contract.StorageRole, key.Public())
	require.NoError(t, err)
	dir := t.TempDir()
	_, err = enrollment.StoreCredentials(dir, key, mtls.EncodeCertificates(chain...))
	require.NoError(t, err)
	return credentials{dir: dir, key: mtls.Fingerprint(chain[0])}
}

func newSource(t testing.TB, files uint32, fileSize uint64) *source {
	s := &source{Local: postdata.Local{Dir: postdata.At(t.TempDir())}, t: t, permittedReader: enroll(t)}
	s.meta = &post.Metadata{
		NodeID: permitted.Node, LabelsPerUnit: fileSize / post.LabelSize, NumUnits: files, MaxFileSize: fileSize,
	}
	require.NoError(t, os.WriteFile(filepath.Join(s.Dir.String(), post.MetadataFile), s.meta.Encode(), 0o600))
	random, labels := rand.NewChaCha8([32]byte{}), make([]byte, fileSize)
	for k := range uint64(files) {
		_, _ = random.Read(labels)
		require.NoError(t, os.WriteFile(s.path(k), labels, 0o600))
	}

	own := enroll(t)
	s.certDir = own.dir
	var err error
	s.server, err = Listen(t.Context(), ServerConfig{
		Address: "127.0.0.1:0", Worker: "rack1", CertDir: own.dir, Open: s.open, Failure: s.failure,
		Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	s.described = contract.LabelServer{Worker: "rack1", Key: own.key, Addresses: s.server.Addresses()}
	var running actor.Group
	running.Go(func() error { return s.server.Run(t.Context()) })
	t.Cleanup(func() { require.NoError(t, running.Wait()) })
	return s
}

func (s *source) path(k uint64) string { return filepath.Join(s.Dir.String(), postdata.FileName(k)) }

func (s *source) open(_ context.Context, key string, requested Copy) (postdata.Supplier, error) {
	s.requests.Add(1)
	if key != s.permittedReader.key || requested != permitted {
		return nil, errors.New("no such task")
	}
	return s, nil
}

func (s *source) ReadLabels(ctx context.Context, k, offset uint64, part []byte) error {
	if hook := s.beforeRead.Load(); hook != nil {
		if err := (*hook)(ctx, k, offset); err != nil {
			return err
		}
	}
	return s.Local.ReadLabels(ctx, k, offset, part)
}

func (s *source) onRead(hook readHook) { s.beforeRead.Store(&hook) }

// failAt lets each read fail that begins at an offset of a file, or later in it.
func (s *source) failAt(file, from uint64, err error) {
	s.onRead(func(_ context.Context, k, offset uint64) error {
		if k == file && offset >= from {
			return err
		}
		return nil
	})
}

// reader returns a permitted reader that knows the layout.
func (s *source) reader() *Reader {
	r := NewReader(s.permittedReader.dir, &s.described, permitted)
	s.t.Cleanup(r.Close)
	m, err := r.Metadata(s.t.Context())
	require.NoError(s.t, err)
	require.Equal(s.t, s.meta, m)
	return r
}

func (s *source) copyTo(dir string) error {
	return postdata.Copy(s.t.Context(), s.reader(), s.meta, postdata.At(dir), postdata.CopyConfig{
		Yield: func(context.Context) {}, Progress: func(uint64) {}, Skipped: func(err error) { s.t.Error(err) },
	})
}

func (s *source) requireCopied(dir string) {
	for k := range uint64(s.meta.NumUnits) {
		expected, err := os.ReadFile(s.path(k))
		require.NoError(s.t, err)
		copied, err := os.ReadFile(filepath.Join(dir, postdata.FileName(k)))
		require.NoError(s.t, err)
		require.True(s.t, string(expected) == string(copied), "file %d", k)
	}
}

func TestCopy_ResumesAfterAnOutage(t *testing.T) {
	s, to := newSource(t, 3, partSize+4096), t.TempDir()
	s.failAt(1, partSize, postdata.ErrUnreachable)
	require.ErrorIs(t, s.copyTo(to), postdata.ErrUnreachable)
	require.NoFileExists(t, filepath.Join(to, postdata.FileName(1)))

	s.failAt(0, 0, errors.New("the first file is read again"))
	s.requests.Store(0)
	require.NoError(t, s.copyTo(to))
	s.requireCopied(to)
	require.EqualValues(t, 3, s.requests.Load(), "one for the metadata, and one for each file")
}

func TestCopy_ContinuesABrokenReply(t *testing.T) {
	s, to := newSource(t, 1, 2*partSize), t.TempDir()
	var broken atomic.Bool
	s.onRead(func(_ context.Context, _, offset uint64) error {
		if offset > 0 && !broken.Swap(true) {
			return postdata.ErrUnreachable
		}
		return nil
	})
	require.NoError(t, s.copyTo(to))
	s.requireCopied(to)
}

func TestServer_RefusesWhatTheNodeHasNotPermitted(t *testing.T) {
	s := newSource(t, 1, 4096)
	otherCopy := permitted
	otherCopy.Dir = "/etc"
	for _, r := range []*Reader{
		NewReader(enroll(t).dir, &s.described, permitted), NewReader(s.permittedReader.dir, &s.described, otherCopy),
	} {
		_, err := r.Metadata(t.Context())
		require.ErrorContains(t, err, "no such task")
		err = r.ReadLabels(t.Context(), 0, 0, make([]byte, 16))
		require.ErrorIs(t, err, postdata.ErrUnreachable, "a refusal is no reason to compute")
		r.Close()
	}
}

func TestServer_ServesNoCopyWithoutACertificate(t *testing.T) {
	s := newSource(t, 1, 4096)
	r := NewReader("", &s.described, permitted)
	defer r.Close()
	r.transport = newTransport(s.described.Addresses, clientTLS("rack1", func(*x509.Certificate) bool { return true }))
	_, err := r.Metadata(t.Context())
	require.ErrorIs(t, err, postdata.ErrUnreachable)
	require.Zero(t, s.requests.Load())
}

func TestReader_FindsTheServerByItsKey(t *testing.T) {
	s, impostor := newSource(t, 1, 4096), newSource(t, 1, 4096)
	own := s.described.Addresses
	for _, addresses := range [][]string{impostor.described.Addresses, nil} {
		s.described.Addresses = addresses
		r := NewReader(s.permittedReader.dir, &s.described, permitted)
		_, err := r.Metadata(t.Context())
		require.ErrorIs(t, err, postdata.ErrUnreachable)
		r.Close()
	}
	s.described.Addresses = slices.Concat(impostor.described.Addresses, own)
	s.reader()
	require.Zero(t, impostor.requests.Load())
}

func TestReader_TellsTheOwnWorkersOfReplicasApart(t *testing.T) {
	s := newSource(t, 1, 4096)
	_, err := enrollment.Open(s.certDir, make([]byte, ed25519.SeedSize), time.Now)
	require.NoError(t, err)
	shared, err := enrollment.LoadCredentials(s.certDir)
	require.NoError(t, err)
	s.described.Key = mtls.Fingerprint(shared.Leaf)
	s.reader()

	s.requests.Store(0)
	s.described.Worker = "rack2"
	r := NewReader(s.permittedReader.dir, &s.described, permitted)
	defer r.Close()
	_, err = r.Metadata(t.Context())
	require.ErrorIs(t, err, postdata.ErrUnreachable)
	require.Zero(t, s.requests.Load())
}

// An engine reads batches that are larger than the server's parts.
func TestReader_GetsTheReasonOfAFailureWithinItsPart(t *testing.T) {
	s := newSource(t, 1, 3*partSize)
	r, part := s.reader(), make([]byte, 3*partSize)
	for cause, expected := range map[error]error{
		postdata.ErrBadSectors: postdata.ErrBadSectors, postdata.ErrBusy: postdata.ErrBusy,
		postdata.ErrUnreachable: postdata.ErrUnreachable, fs.ErrNotExist: errMissing,
	} {
		for _, offset := range []uint64{0, 2 * partSize} {
			s.failAt(0, offset, cause)
			require.ErrorIs(t, r.ReadLabels(t.Context(), 0, 0, part), expected, offset)
		}
	}
}

// An engine's batches need not begin where the server's parts do.
func TestReader_ReadsAnyRange(t *testing.T) {
	s := newSource(t, 1, 2*partSize+4096)
	labels, err := os.ReadFile(s.path(0))
	require.NoError(t, err)
	r := s.reader()
	for _, c := range [][2]uint64{{16, 1600}, {1616, partSize + 16}, {0, 32}, {2 * partSize, 4096}} {
		part := make([]byte, c[1])
		require.NoError(t, r.ReadLabels(t.Context(), 0, c[0], part))
		require.True(t, string(labels[c[0]:][:c[1]]) == string(part), c)
	}
}

func TestReader_SourceThatPromisesMoreThanItHas(t *testing.T) {
	s := newSource(t, 2, 4096)
	require.NoError(t, os.Truncate(s.path(0), 16))
	require.NoError(t, os.Remove(s.path(1)))
	for k := range uint64(2) {
		require.ErrorIs(t, s.reader().ReadLabels(t.Context(), k, 0, make([]byte, 4096)), errMissing)
	}
}

func TestReader_LeavesAStalledSourceWhenCanceled(t *testing.T) {
	s := newSource(t, 1, 2*partSize)
	s.onRead(func(ctx context.Context, _, offset uint64) error {
		if offset > 0 {
			<-ctx.Done()
		}
		return ctx.Err()
	})
	r, part := s.reader(), make([]byte, partSize)
	require.NoError(t, r.ReadLabels(t.Context(), 0, 0, part), "a part does not wait for the next one")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, r.ReadLabels(ctx, 0, partSize, part), postdata.ErrUnreachable)
}

func TestServer_LimitsItsStreams(t *testing.T) {
	s := newSource(t, 1, 4096)
	r, part := s.reader(), make([]byte, 4096)
	require.True(t, s.server.streams.TryAcquire(maxStreams))
	require.ErrorIs(t, r.ReadLabels(t.Context(), 0, 0, part), postdata.ErrBusy)
	s.server.streams.Release(1)
	require.NoError(t, r.ReadLabels(t.Context(), 0, 0, part))
}

func FuzzParseRange(f *testing.F) {
	f.Add("file=1&offset=16&length=4096")
	f.Add("file=-1&offset=18446744073709551615&length=%zz")
	f.Fuzz(func(t *testing.T, query string) {
		if requested, err := parseRange(&http.Request{URL: &url.URL{RawQuery: query}}); err == nil {
			require.GreaterOrEqual(t, int64(requested.offset+requested.length), int64(requested.offset))
			require.GreaterOrEqual(t, int64(requested.offset), int64(0))
		}
	})
}

// BenchmarkCopy includes the encryption, the syncs, and reading the target back.
func BenchmarkCopy(b *testing.B) {
	const files, fileSize = 4, 256 << 20
	s, to := newSource(b, files, fileSize), b.TempDir()
	b.SetBytes(files * fileSize)
	for b.Loop() {
		require.NoError(b, s.copyTo(to))
		b.StopTimer()
		require.NoError(b, os.RemoveAll(to))
		b.StartTimer()
	}
}
