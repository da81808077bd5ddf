package postdata

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestProve_ReadsDisksIndependently(t *testing.T) {
	needs.Root(t)
	r := newRestarts(t)
	disk, first := smalldisk.New(t, 1), filepath.Join(r.dir, FileName(0))
	require.NoError(t, os.CopyFS(disk.Dir, os.DirFS(r.dir)))
	require.NoError(t, unix.Mount(filepath.Join(disk.Dir, FileName(0)), first, "", unix.MS_BIND, ""))
	t.Cleanup(func() { require.NoError(t, unix.Unmount(first, unix.MNT_DETACH)) })
	var stat unix.Stat_t
	require.NoError(t, unix.Stat(first, &stat))
	device, err := hostos.Device(first)
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		r.cfg.Scheduler, r.cfg.Params.K2 = NewScheduler(1), 1000
		other, leave := r.cfg.Scheduler.addJob(t.Context(), Job{Devices: map[string]uint64{device: 1}})
		defer leave()
		other.parts[0].grant = func() context.CancelFunc { return func() {} } // it has the first disk for ever
		var scanned, read uint64
		r.cfg.Progress = func(p Pass, n uint64) { scanned, read = p.Scanned, read+n }
		for range 2 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			_, _, err := Prove(ctx, At(r.dir), wire.Hash32{}, r.cfg)
			cancel()
			require.ErrorIs(t, err, ErrCanceled)
			require.EqualValues(t, 1024*post.LabelSize-stat.Size, scanned)
			require.Equal(t, scanned, read, "a restart reads nothing again")
		}
	})
}

func TestProve_PinsThreads(t *testing.T) {
	var allowed, expected, got unix.CPUSet
	require.NoError(t, unix.SchedGetaffinity(0, &allowed))
	core := 0
	for !allowed.IsSet(core) {
		core++
	}
	expected.Set(core)
	r := newRestarts(t)
	r.cfg.Cores = cpu.Cores{core}
	require.NoError(t, r.cfg.Cores.Validate())
	require.ErrorContains(t, cpu.Cores{core, 99999}.Validate(), "core 99999 is not available")
	r.cfg.Progress = func(_ Pass, read uint64) {
		if read > 0 { // on the thread that scanned
			_ = unix.SchedGetaffinity(0, &got)
		}
	}
	_, _, err := Prove(t.Context(), At(r.dir), wire.Hash32{}, r.cfg)
	require.NoError(t, err)
	require.Equal(t, expected, got)
}

// badSectors fails for the bytes from first to end.
type badSectors struct {
	io.ReaderAt
	first, end int64
}

func (b badSectors) ReadAt(data []byte, off int64) (int, error) {
	if off < b.end && off+int64(len(data)) > b.first {
		return 0, unix.EIO
	}
	return b.ReaderAt.ReadAt(data, off)
}

func TestScan_ComputesUnreadableSectors(t *testing.T) {
	const size = 2 * maxUnreadable * sectorSize
	var reported []error
	report := func(_ uint64, err error) { reported = append(reported, err) }
	s := &scan{folder: new(folder), prover: &prover{
		cfg:  ProveConfig{Params: smallParams(), Damaged: report},
		meta: &post.Metadata{NodeID: wire.NodeID{1}}, layout: post.Layout{LabelsPerFile: size / post.LabelSize},
	}}
	labels := make([]byte, size)
	_, err := cpu.New(1).Labels(post.LabelJob{
		Commitment: post.Commitment(wire.NodeID{1}, wire.ATXID{}), N: 2, Start: s.layout.FirstOf(3),
	}, labels)
	require.NoError(t, err)
	b := batch{file: 3, data: make([]byte, size)}
	require.NoError(t, s.read(t.Context(), badSectors{bytes.NewReader(labels), 8192, 8704}, b))
	require.Equal(t, labels, b.data)
	require.Len(t, reported, 1)
	require.ErrorContains(t, reported[0], "postdata_3.bin is unreadable at byte 8192")

	err = s.read(t.Context(), badSectors{end: size}, b)
	require.ErrorIs(t, err, unix.EIO)
	require.NotErrorAs(t, err, new(*AlteredError), "data on an unplugged disk is not damaged: the proof is retried")
}

func TestScan_SkipsLargeDamageOfALivingDisk(t *testing.T) {
	dir, opts := initialized(t)
	p, err := newProver(At(dir), wire.Hash32{}, ProveConfig{Params: opts.Params})
	require.NoError(t, err)
	var damaged []uint64
	p.cfg.Damaged = func(index uint64, _ error) { damaged = append(damaged, index) }
	p.unreadable.Store(maxUnreadable)
	s, b := &scan{folder: new(folder), prover: p}, batch{file: 1, data: make([]byte, 2*sectorSize)}
	require.NoError(t, s.fill(t.Context(), badSectors{end: 2 * sectorSize}, &b))
	require.True(t, b.skipped)
	require.Equal(t, []uint64{p.layout.FirstOf(1)}, damaged)

	require.NoError(t, os.RemoveAll(dir))
	require.ErrorIs(t, s.fill(t.Context(), badSectors{end: 2 * sectorSize}, &b), unix.EIO)
}

func TestUncached_ReadsUnalignedParts(t *testing.T) {
	dir, _ := initialized(t)
	expected, err := os.ReadFile(filepath.Join(dir, FileName(0)))
	require.NoError(t, err)
	f, err := os.Open(filepath.Join(dir, FileName(0)))
	require.NoError(t, err)
	defer f.Close()
	got := make([]byte, len(expected)-128)
	_, err = uncached(f).ReadAt(got, 128)
	require.NoError(t, err)
	require.Equal(t, expected[128:], got)
}

// BenchmarkProveFromDisk compares a pass of one thread over 2 GiB in TMPDIR with reading them.
func BenchmarkProveFromDisk(b *testing.B) {
	const size = 2 * maxCached
	opts := smallOptions(b.TempDir())
	opts.NumUnits, opts.MaxFileSize, opts.Params.LabelsPerUnit, opts.Params.K2 = 1, size, size/post.LabelSize, 1000
	_, err := Open(opts)
	require.NoError(b, err)
	f, err := os.Create(filepath.Join(opts.Dir.String(), FileName(0)))
	require.NoError(b, err)
	defer f.Close()
	_, err = io.CopyN(f, rand.NewChaCha8([32]byte{}), size)
	require.NoError(b, err)
	require.NoError(b, f.Sync())
	dropCache(f, 0, 0)
	b.Run("read", func(b *testing.B) {
		b.SetBytes(size)
		for b.Loop() {
			_, err := io.CopyBuffer(struct{ io.Writer }{io.Discard}, io.NewSectionReader(uncached(f), 0, size),
				make([]byte, 16<<20))
			require.NoError(b, err)
		}
	})
	for _, nonces := range []uint32{16, 64, 128, 288} {
		b.Run(fmt.Sprint("nonces=", nonces), func(b *testing.B) {
			b.SetBytes(size)
			for i := byte(0); b.Loop(); i++ {
				ctx, cancel := context.WithCancel(b.Context())
				_, _, err := Prove(ctx, opts.Dir, wire.Hash32{i, byte(nonces)}, ProveConfig{
					Params: opts.Params, Nonces: nonces, Solver: trivialSolver{},
					Progress: func(p Pass, _ uint64) {
						if p.Scanned == size {
							cancel()
						}
					},
				})
				cancel()
				require.ErrorIs(b, err, ErrCanceled)
			}
		})
	}
}

func TestRehearse_MeasuresTheDiskAndNotTheCache(t *testing.T) {
	const bytesPerSecond, size = 500_000, 1 << 20
	disk := smalldisk.NewThrottled(t, filepath.Join(t.TempDir(), "disk"), 8, bytesPerSecond)
	disk.WritesAreFree.Store(true)
	opts := smallOptions(filepath.Join(disk.Dir, "data"))
	opts.Params.LabelsPerUnit = size / post.LabelSize / uint64(opts.NumUnits)
	opts.MaxFileSize = size
	session, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	labelsIn(t, opts.Dir.String()) // fills the cache
	disk.BytesRead.Store(0)

	of := Rehearsal{Dirs: []Dir{opts.Dir}, Reading: 400 * time.Millisecond}
	rates, err := Rehearse(t.Context(), of, ProveConfig{Params: opts.Params, Scheduler: NewScheduler(2)})
	require.NoError(t, err)
	require.Less(t, rates.Read, 1.1*bytesPerSecond)
	require.Less(t, disk.BytesRead.Load(), int64(2*size), "a slow disk is not read at all places")
}
