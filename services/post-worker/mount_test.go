package postworker

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

const knownDisk = "0f8fad5b-d9cb-469f-a165-70867728950e"

func TestDisk_RefusesGuessableSecret(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, secretFile), []byte("disk1\n"), 0o600))
	w := start(t, dir, nil)
	require.Contains(t, (<-w.queue.announced).Status.Error, "expected 16 to 64 random")
}

// At a start the disk is not mounted: nothing is written, and the disk is used as soon as it is
// mounted.
func TestDisk_NotMountedAtAStart(t *testing.T) {
	root := t.TempDir()
	dir, disk := filepath.Join(root, "post"), filepath.Join(root, "disk")
	initializeData(t, filepath.Join(disk, node(1).String()), node(1), wire.ATXID{1}, 2)
	require.NoError(t, os.WriteFile(filepath.Join(disk, secretFile), []byte(knownDisk+"\n"), 0o600))
	for _, point := range []string{"missing", "empty"} {
		if point == "empty" {
			require.NoError(t, os.Mkdir(dir, 0o700))
		}
		w := startAfter(t, dir, 1, func(c *Config, _ *Deps) { c.Scan = 5 * time.Millisecond })
		require.Empty(t, (<-w.queue.announced).Disk)
		require.Contains(t, w.logs.text(), "disk is not available")
		left, err := filepath.Glob(filepath.Join(dir, "*"))
		require.NoError(t, err)
		require.Empty(t, left)
		require.NoError(t, os.RemoveAll(dir))
		require.NoError(t, os.Rename(disk, dir))
		r := w.untilAnnounced(t, proves)
		require.Equal(t, knownDisk, r.Disk)
		w.give(proveTask(1, 1))
		require.Equal(t, contract.TaskDone, (<-w.queue.finished).Outcome)
		w.stop()
		require.NoError(t, os.Rename(dir, disk))
	}
}

// A scan must not report the data of one disk with the secret of another, or without one.
func TestDisk_MountedOrUnmountedDuringAScan(t *testing.T) {
	root := t.TempDir()
	full, empty, dir := filepath.Join(root, "full"), t.TempDir(), filepath.Join(root, "post")
	initializeData(t, filepath.Join(full, node(1).String()), node(1), wire.ATXID{1}, 2)
	require.NoError(t, os.WriteFile(filepath.Join(full, secretFile), []byte(knownDisk+"\n"), 0o600))
	require.NoError(t, os.Symlink(empty, dir))
	params := atx.PostParams(new(network.Fastnet()))
	cfg := Config{Storage: settings.Storage{AllowSystemDisk: true}, DiskTimeout: time.Minute}
	d := (&Service{cfg: cfg, params: params, disks: new(diskSet)}).newDisk(settings.Disk{Path: dir})
	for i := range 400 {
		require.NoError(t, os.Symlink([]string{full, empty}[i%2], dir+".new"))
		mounted := make(chan error)
		time.AfterFunc(time.Duration(i)*time.Microsecond, func() { mounted <- os.Rename(dir+".new", dir) })
		s := d.scan(t.Context())
		require.NoError(t, <-mounted)
		require.Equal(t, s.secret == knownDisk, len(s.bestOf) == 1, "scan %d: %+v", i, s)
	}
}

// The disk is unmounted while labels are made: the task is retried, nothing is written into the
// empty mount point, and it resumes where it was.
func TestDisk_UnmountedWhileLabelsAreMade(t *testing.T) {
	root := t.TempDir()
	dir, disk := filepath.Join(root, "post"), filepath.Join(root, "disk")
	gate := make(chan struct{}, 1024)
	w := start(t, dir, func(c *Config, d *Deps) {
		c.Scan = 5 * time.Millisecond
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return r.Disk != "" })
	w.give(initTask(1, 1, 2))
	gate <- struct{}{}
	require.Eventually(t, func() bool { return w.heartbeat(1).Done > 0 }, 20*time.Second, time.Millisecond)
	w.queue.lost.Store(1)
	require.NoError(t, os.Rename(dir, disk))
	require.NoError(t, os.Mkdir(dir, 0o700))
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return r.Disk == "" })
	close(gate)
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome, end.Text)
	accepted := &job{mount: mount{w.disks.list()[0], end.Disk}} // before the disk was announced
	require.ErrorIs(t, w.checkWritable(t.Context(), accepted), errDiskChanged)
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
	require.NoError(t, os.Remove(dir))
	require.NoError(t, os.Rename(disk, dir))
	w.give(initTask(3, 1, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}

// A failure would withdraw the operator's confirmation to delete the copy.
func TestHide_IsRetriedIfItsDiskIsUnmounted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "post")
	w := start(t, dir, nil)
	w.mustEnd(t, initTask(1, 1, 2), contract.TaskDone)
	w.queue.hidden.set(func(contract.HiddenRequest) (contract.HiddenReply, error) {
		w.queue.lost.Store(1)
		return contract.HiddenReply{Step: contract.StayHidden}, os.Rename(dir, dir+".unmounted")
	})
	input := protobuf.MustMarshal(new(contract.PostHideInput))
	hide := contract.Task{ID: 2, Attempt: 1, Kind: contract.PostHide, Node: node(1), Input: input}
	require.Contains(t, w.mustEnd(t, hide, contract.TaskRetry).Text, dir)
}

// The queue must not forget labels that the worker cannot see at the moment.
func TestInitialize_ReleasesOnlyDataThatIsKnownToBeEmpty(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	file := filepath.Join(w.dir, "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	released := func(j *job, dir string) bool {
		var retry *retryError
		err := w.classifyInit(t.Context(), j, &postdata.Options{Dir: postdata.At(dir)}, syscall.EIO)
		require.ErrorAs(t, err, &retry)
		return retry.anyDisk
	}
	first := w.disks.list()[0]
	j, missing := &job{mount: mount{first, first.offeredSecret()}}, filepath.Join(w.dir, "missing")
	require.True(t, released(j, missing))
	require.False(t, released(j, file), "it cannot be listed")
	require.False(t, released(&job{mount: mount{w.disks.list()[0], knownDisk}}, missing), "its disk is gone")
	j.done.Store(1)
	require.False(t, released(j, missing), "it had labels")
}

// The queue knows of no data on a drained disk, so only the worker can tell its mount point from a new disk.
func TestDisk_BareMountPointAfterARestart(t *testing.T) {
	needs.Root(t)
	for _, disk := range []settings.Disk{{}, {Path: "post", Create: true}} {
		point, state := t.TempDir(), t.TempDir()
		disk.Path = filepath.Join(point, disk.Path)
		usable := func() bool {
			w := start(t, "", func(c *Config, _ *Deps) { c.Disks, c.StateDir = []settings.Disk{disk}, state })
			defer w.stop()
			return w.disks.list()[0].offeredSecret() != ""
		}
		unmount := smalldisk.New(t, 1).Bind(point)
		require.True(t, usable())
		unmount()
		require.False(t, usable())
		left, err := os.ReadDir(point)
		require.NoError(t, err)
		require.Empty(t, left)
		smalldisk.New(t, 1).Bind(point)
		require.True(t, usable(), "a new disk in its place")
	}
}

// The mount of --post-dir has failed before the first start, so nothing remembers it.
func TestDisk_PostDirIsNotCreatedOnTheSystemDisk(t *testing.T) {
	needs.Root(t)
	point, dataDir := t.TempDir(), t.TempDir()
	if onSystemDisk, _ := hostos.OnSystemDisk(point); !onSystemDisk {
		t.Skip("the temporary directory is not on the disk of the system")
	}
	usable := func(dir string) bool {
		w := start(t, dir, func(c *Config, _ *Deps) {
			c.AllowSystemDisk = false
			c.StateDir = filepath.Join(dataDir, "disks")
		})
		defer w.stop()
		return w.disks.list()[0].offeredSecret() != ""
	}
	for _, dir := range []string{point, filepath.Join(point, "post"), filepath.Join(point, "d1", "post")} {
		require.False(t, usable(dir), dir)
	}
	left, err := os.ReadDir(point)
	require.NoError(t, err)
	require.Empty(t, left)
	require.True(t, usable(filepath.Join(dataDir, "post")), "the default")
	smalldisk.New(t, 1).Bind(point)
	require.True(t, usable(filepath.Join(point, "post")))
}

// A disk that became read-only still proves. Tasks that write are retried, with the reason.
func TestDisk_ReadOnly(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 16)
	dir := filepath.Join(disk.Dir, "post")
	initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
	require.NoError(t, os.WriteFile(filepath.Join(dir, secretFile), []byte(knownDisk+"\n"), 0o600))
	disk.ReadOnly(true)
	w := start(t, dir, func(c *Config, _ *Deps) { c.Scan = 5 * time.Millisecond })
	require.Equal(t, knownDisk, w.untilAnnounced(t, proves).Disk)
	w.give(proveTask(1, 1))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	w.give(initTask(2, 2, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome, end.Text)
	require.Contains(t, end.Text, "read-only")
	disk.ReadOnly(false)
	w.give(initTask(3, 2, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}
