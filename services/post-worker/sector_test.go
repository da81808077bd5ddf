package postworker

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/wire"
)

// inOneFile starts a worker, and has it initialize identity 1 in a file of 16 sectors.
func inOneFile(t *testing.T, change func(*Config, *Deps)) (w *world, dir string) {
	root := t.TempDir()
	w = start(t, root, func(c *Config, d *Deps) {
		c.Network.Post.LabelsPerUnit, c.MaxFileSize = 2048, 1<<16
		change(c, d)
	})
	w.mustEnd(t, initTask(1, 1, 2), contract.TaskDone)
	return w, filepath.Join(root, node(1).String())
}

// mustRepair has a sample fail, and its repair end with an outcome.
func (w *world) mustRepair(t *testing.T, task uint64, outcome contract.TaskOutcome) contract.FinishRequest {
	t.Helper()
	wrong := w.mustEnd(t, sampleTask(task, 1), contract.TaskFailed).Result
	return w.mustEnd(t, contract.Task{ID: task + 1, Kind: contract.PostRepair, Node: node(1), Input: wrong}, outcome)
}

func TestSlowSector_IsProvedCopiedAndRepaired(t *testing.T) {
	needs.Root(t)
	w, dir := inOneFile(t, func(c *Config, _ *Deps) { c.DiskTimeout, c.Scan = 2*time.Second, time.Hour })
	name := postdata.FileName(0)
	whole := snapshot(t, dir)[name]
	bad := smalldisk.WithBadSector(t, filepath.Join(dir, name), 3*time.Second)
	require.Contains(t, w.mustEnd(t, proveTask(2, 1), contract.TaskDone).Text, "damaged")
	w.mustEnd(t, sampleTask(3, 1), contract.TaskFailed)
	require.EqualValues(t, 1, bad.Failures.Load(), "the range is read once")

	target := t.TempDir()
	source := postdata.Local{Dir: postdata.At(dir)}
	metadata, err := source.Metadata(t.Context())
	require.NoError(t, err)
	require.NoError(t, postdata.Copy(t.Context(), source, metadata, postdata.At(target), postdata.CopyConfig{
		Scrypt: w.params.Scrypt, Yield: func(context.Context) {}, Progress: func(uint64) {},
		Skipped: func(err error) { t.Error(err) },
	}))
	require.Equal(t, whole, snapshot(t, target)[name])

	w.mustRepair(t, 4, contract.TaskDone)
	require.True(t, bad.Replaced.Load())
	w.mustEnd(t, sampleTask(6, 1), contract.TaskDone)
	require.Equal(t, whole, snapshot(t, dir)[name])
}

func TestRepair_SparesAFileOfOtherData(t *testing.T) {
	dir, other, name := t.TempDir(), t.TempDir(), postdata.FileName(1)
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	initializeData(t, other, node(2), wire.ATXID{1}, 2)
	require.NoError(t, os.Rename(filepath.Join(other, name), filepath.Join(dir, name)))
	w, before := start(t, dir, nil), snapshot(t, dir)
	require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(2)), make([]byte, 2048), 0o600))
	require.Contains(t, w.mustRepair(t, 1, contract.TaskFailed).Text, name+": it has no correct labels")
	require.Equal(t, before, snapshot(t, dir), "the blank file is repaired")
}

func TestInitialization_ResumesAfterAPowerCut(t *testing.T) {
	dir, name := t.TempDir(), postdata.FileName(2)
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	whole := snapshot(t, dir)[name]
	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(3))))
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), append([]byte(whole[:512]), make([]byte, 999)...), 0o600))
	start(t, dir, nil).mustEnd(t, initTask(1, 1, 2), contract.TaskDone)
	require.Equal(t, whole, snapshot(t, dir)[name])
}

func TestDisk_ExFAT(t *testing.T) {
	needs.Root(t)
	w := start(t, smalldisk.ExFAT(t, 0), nil)
	for _, task := range []contract.Task{initTask(1, 1, 2), initTask(2, 1, 3), proveTask(3, 1), sampleTask(4, 1)} {
		w.mustEnd(t, task, contract.TaskDone)
	}
}

func TestDisk_ThatCannotBeWrittenBlocksNoOther(t *testing.T) {
	needs.Root(t)
	disks := []settings.Disk{twoDisks(t)[0], {Path: smalldisk.ExFAT(t, 1234)}}
	w := start(t, "", func(c *Config, _ *Deps) { c.Disks = disks })
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
		return strings.Contains(r.Status.Error, "assigns new files to user 1234; mount it with uid=0")
	})
	task := initTask(1, 3, 2)
	task.Disk = contract.DiskName(secretOf(1))
	w.mustEnd(t, task, contract.TaskDone)
}

func TestDisk_GetsItsSecretOnceItCanBeWritten(t *testing.T) {
	root := t.TempDir()
	initializeData(t, filepath.Join(root, "a"), node(1), wire.ATXID{1}, 2)
	require.NoError(t, os.WriteFile(filepath.Join(root, secretFile), nil, 0o600))
	w := start(t, "", func(c *Config, _ *Deps) { c.Disks, c.Scan = []settings.Disk{{Path: root}}, 5*time.Millisecond })
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return r.Status.ReadOnly })
	require.NoError(t, os.Remove(filepath.Join(root, secretFile)))
	require.NoError(t, os.Rename(filepath.Join(root, "a"), filepath.Join(root, "b"))) // causes an announcement
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return r.Disk != "" && !r.Status.ReadOnly })
}
