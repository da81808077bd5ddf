package postdata

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// blockErrnos are the failures of Linux's table blk_errors, and those of file system checksums.
var blockErrnos = []syscall.Errno{
	syscall.EIO, syscall.EOPNOTSUPP, syscall.ETIMEDOUT, syscall.ENOSPC, syscall.ENOLINK, syscall.EREMOTEIO,
	syscall.EBADE, syscall.ENODATA, syscall.EILSEQ, syscall.ENOMEM, syscall.EBUSY, syscall.EAGAIN, syscall.ENODEV,
	syscall.EREMCHG, syscall.ETOOMANYREFS, syscall.EOVERFLOW, syscall.ETIME, syscall.EINVAL,
	syscall.EBADMSG, syscall.EUCLEAN,
}

// inOneFile initializes data of a size in bytes.
func inOneFile(t *testing.T, size uint64) (Options, *post.Metadata) {
	opts := smallOptions(t.TempDir())
	opts.Params.LabelsPerUnit = size / post.LabelSize / uint64(opts.NumUnits)
	opts.MaxFileSize = size
	opts.BatchSize = 4096
	session, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	m, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)
	return opts, m
}

func TestBadSector_IsSurvivedWithEachErrnoOfTheBlockLayer(t *testing.T) {
	opts, m := inOneFile(t, 1<<16)
	whole := labelsIn(t, opts.Dir.String())
	bad := smalldisk.WithBadSector(t, filepath.Join(opts.Dir.String(), FileName(0)), 0)
	for _, errno := range blockErrnos {
		t.Run(errno.Error(), func(t *testing.T) {
			bad.FailWith(errno)
			var damage error
			_, _, err := Prove(t.Context(), opts.Dir, wire.Hash32{byte(errno)}, ProveConfig{
				Params: opts.Params, Nonces: 16, Threads: 1, Solver: trivialSolver{},
				Damaged: func(_ uint64, err error) { damage = err },
			})
			require.NoError(t, err)
			require.Equal(t, errclass.IO, errclass.Of(damage))

			err = CheckLabel(t.Context(), opts.Dir, opts.Params.Scrypt, SectorLabels)
			require.ErrorAs(t, err, new(*AlteredError), "a check has it repaired")

			target, cfg := t.TempDir(), quietCopy(t)
			cfg.Scrypt = opts.Params.Scrypt
			require.NoError(t, Copy(t.Context(), Local{Dir: opts.Dir}, m, At(target), cfg))
			require.Equal(t, whole, labelsIn(t, target))
		})
	}
}

func TestReadLabels_DeadMountIsNoBadSector(t *testing.T) {
	err := readFrom(t, &folder{path: t.TempDir()}, func() error { return syscall.ESTALE }, 0)
	require.ErrorIs(t, err, syscall.ESTALE)
	require.NotErrorIs(t, err, syscall.EIO)
}

// The times are those that the simulated drive charges, and so do not depend on the machine.
func TestCopy_TakesTheTimeOfItsDryRunOnAHardDisk(t *testing.T) {
	const size, bytesPerSecond = copySyncEvery, 200e6
	opts, m := inOneFile(t, 1<<16)
	m.LabelsPerUnit, m.MaxFileSize = size/post.LabelSize/uint64(m.NumUnits), size
	require.NoError(t, os.Truncate(filepath.Join(opts.Dir.String(), FileName(0)), size))
	disk := smalldisk.NewThrottled(t, filepath.Join(t.TempDir(), "disk"), 300, bytesPerSecond)

	// Only the file counts, because the metadata is written once for terabytes.
	cfg := quietCopy(t)
	cfg.Progress = func(labels uint64) {
		if labels*post.LabelSize == CopyPart {
			disk.Busy.Store(0)
			disk.Flushes.Store(0)
		}
	}
	require.NoError(t, Copy(t.Context(), Local{Dir: opts.Dir}, m, At(filepath.Join(disk.Dir, "copy")), cfg))
	took := time.Duration(disk.Busy.Load())
	machine := new(forecast.Machine)
	announced := forecast.New(network.PostParams{LabelsPerUnit: m.LabelsPerUnit}).MoveTime([]forecast.Move{{
		From: &forecast.Device{Machine: machine, Rate: bytesPerSecond}, Units: m.NumUnits, Copies: true,
		To: &forecast.Device{Machine: machine, Rate: bytesPerSecond},
	}}, 0)
	t.Logf("%.0f MB/s with %d flushes: %v, dry run %v", size/took.Seconds()/1e6, disk.Flushes.Load(), took, announced)
	require.LessOrEqual(t, disk.Flushes.Load(), int64(6), "a sync of the labels and one of their name, and the journal")
	require.InEpsilon(t, announced.Seconds(), took.Seconds(), 0.15)
}
