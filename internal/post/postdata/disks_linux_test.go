package postdata

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

var throttle = flag.String("throttle", "",
	"io.max or blkio.throttle.read_bps_device of this process's cgroup, to limit loop devices to 200 MB/s")

// An identity is too large for the kernel's cache. Its files are names of one file, so the devices are small.
const loopFile, loopFiles = 64 << 20, maxCached/loopFile + 1

// loopDisk mounts a loop device with two identities, and returns their directories.
func loopDisk(b *testing.B, params post.Params) (dirs []string) {
	image, mount := filepath.Join(b.TempDir(), "image"), b.TempDir()
	out, err := exec.Command("sh", "-c", `truncate -s 96M "$0" && mkfs.ext4 -q -b 4096 "$0" && mount -o loop "$0" "$1"`,
		image, mount).CombinedOutput()
	require.NoError(b, err, string(out))
	b.Cleanup(func() { require.NoError(b, unix.Unmount(mount, 0)) })
	labels, err := os.Create(filepath.Join(mount, "labels"))
	require.NoError(b, err)
	defer labels.Close()
	_, err = io.CopyN(labels, rand.NewChaCha8([32]byte{}), loopFile)
	require.NoError(b, err)
	require.NoError(b, labels.Sync())
	for _, name := range []string{"a", "b"} {
		meta := post.Metadata{NumUnits: 1, LabelsPerUnit: params.LabelsPerUnit, MaxFileSize: loopFile}
		dir := filepath.Join(mount, name)
		require.NoError(b, os.Mkdir(dir, dirMode))
		require.NoError(b, os.WriteFile(filepath.Join(dir, post.MetadataFile), meta.Encode(), fileMode))
		for k := range uint64(loopFiles) {
			require.NoError(b, os.Link(labels.Name(), filepath.Join(dir, FileName(k))))
		}
		dirs = append(dirs, dir)
	}
	if *throttle != "" {
		var stat unix.Stat_t
		require.NoError(b, unix.Stat(mount, &stat))
		limit := fmt.Sprintf("%d:%d rbps=200000000", unix.Major(stat.Dev), unix.Minor(stat.Dev))
		if filepath.Base(*throttle) != "io.max" {
			limit = strings.Replace(limit, "rbps=", "", 1)
		}
		require.NoError(b, os.WriteFile(*throttle, []byte(limit), 0))
	}
	return dirs
}

// BenchmarkProveOnTwoDisks compares four proofs on two loop devices with one dd for each device.
func BenchmarkProveOnTwoDisks(b *testing.B) {
	needs.Root(b)
	const size = loopFile * loopFiles
	params := smallParams()
	params.LabelsPerUnit, params.K2 = size/post.LabelSize, 1000
	disks := [][]string{loopDisk(b, params), loopDisk(b, params)}
	dd := func(dirs []string) {
		script := `for f in "$0"/*.bin "$1"/*.bin; do dd if="$f" of=/dev/null bs=16M iflag=direct || exit; done`
		out, err := exec.Command("sh", append([]string{"-c", script}, dirs...)...).CombinedOutput()
		assert.NoError(b, err, string(out))
	}
	prove := func(dir string, challenge byte, scheduler *Scheduler) {
		ctx, cancel := context.WithCancel(b.Context())
		defer cancel()
		_, _, err := Prove(ctx, At(dir), wire.Hash32{challenge}, ProveConfig{
			Params: params, Nonces: 128, Solver: trivialSolver{}, Scheduler: scheduler,
			Progress: func(p Pass, _ uint64) {
				if p.Scanned == size {
					cancel()
				}
			},
		})
		assert.ErrorIs(b, err, ErrCanceled)
	}
	var reading, proving time.Duration
	for i := byte(0); b.Loop(); i++ {
		var all sync.WaitGroup
		began, scheduler := time.Now(), NewScheduler(2)
		for _, dirs := range disks {
			all.Go(func() { dd(dirs) })
		}
		all.Wait()
		reading, began = reading+time.Since(began), time.Now()
		for _, dirs := range disks {
			for _, dir := range dirs {
				all.Go(func() { prove(dir, i, scheduler) })
			}
		}
		all.Wait()
		proving += time.Since(began)
	}
	of := Rehearsal{Dirs: []Dir{At(disks[0][0])}, Reading: 4 * time.Second, Hashing: 2 * time.Second}
	rates, err := Rehearse(b.Context(), of, ProveConfig{
		Params: params, Solver: trivialSolver{}, Pow: wrongPow{},
	})
	require.NoError(b, err)
	b.ReportMetric(rates.Read/1e6, "rehearsed-MB/s")
	megabytes := 4 * size * float64(b.N) / 1e6
	b.ReportMetric(megabytes/reading.Seconds(), "dd-MB/s")
	b.ReportMetric(megabytes/proving.Seconds(), "proving-MB/s")
	b.ReportMetric(100*reading.Seconds()/proving.Seconds(), "%-of-dd")
}
