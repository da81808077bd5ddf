package postworker

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// shelf is a disk root. Each of its workers begins with an empty state directory, as a new pod does.
type shelf struct {
	*world
	t      *testing.T
	root   string
	engine func() post.Engine
	// replies are for the next reports.
	replies chan contract.ReportReply
	results chan contract.DiskResult
	lastID  int64
}

func newShelf(t *testing.T) *shelf {
	needs.Root(t)
	return &shelf{t: t, root: t.TempDir()}
}

func (s *shelf) bay(name string) string {
	path := filepath.Join(s.root, name)
	require.NoError(s.t, os.MkdirAll(path, 0o755))
	return path
}

func (s *shelf) start() {
	s.world = start(s.t, "", func(c *Config, d *Deps) {
		c.Storage = settings.Storage{DiskRoot: s.root}
		c.StateDir = filepath.Join(s.t.TempDir(), "disks")
		c.Scan = 20 * time.Millisecond
		d.Engine = s.engine
	})
	replies := make(chan contract.ReportReply, 1)
	results := make(chan contract.DiskResult, 16)
	s.replies, s.results = replies, results
	var current contract.ReportReply
	s.queue.report.set(func(r contract.ReportRequest) (contract.ReportReply, error) {
		for _, result := range r.Results {
			results <- result
			current.Requests = nil
		}
		select {
		case current = <-replies:
		default:
		}
		return current, nil
	})
}

func (s *shelf) reply(reply contract.ReportReply) {
	s.replies <- reply
	s.queue.notices <- contract.WorkerNotice{DiskRequested: true}
}

func (s *shelf) ask(request contract.DiskRequest) contract.DiskResult {
	s.lastID++
	request.ID = s.lastID
	s.reply(contract.ReportReply{Requests: []contract.DiskRequest{request}})
	return <-s.results
}

// await returns the next announcement of a disk that matches.
func (s *shelf) await(name string, matches func(*contract.AnnounceRequest) bool) contract.AnnounceRequest {
	s.t.Helper()
	return s.untilAnnounced(s.t, func(r *contract.AnnounceRequest) bool {
		return r.Name == name && matches(r)
	})
}

func isWritable(r *contract.AnnounceRequest) bool {
	return r.Disk != "" && r.Status.Error == "" && !r.Status.ReadOnly
}

func isVacant(r *contract.AnnounceRequest) bool { return r.Vacant }

func mentions(text string) func(*contract.AnnounceRequest) bool {
	return func(r *contract.AnnounceRequest) bool { return strings.Contains(r.Status.Error+r.Status.Warning, text) }
}

func TestMounts_ComeAndGo(t *testing.T) {
	s := newShelf(t)
	bay := s.bay("row1/d1")
	s.start()
	require.Empty(t, s.disks.list(), "an empty mount point is no disk")
	require.Contains(t, s.ask(contract.DiskRequest{Place: "host:row1/d1"}).Error, "no disk is mounted")

	disk := smalldisk.New(t, 4)
	require.NoError(t, os.Mkdir(filepath.Join(disk.Dir, "lost+found"), 0o700))
	require.NoError(t, unix.Mount(disk.Dir, bay, "", unix.MS_BIND, ""))
	secret := s.await("row1/d1", isWritable).Disk
	for _, task := range []contract.Task{initTask(1, 1, 2), proveTask(2, 1)} {
		s.give(task)
		require.Equal(t, contract.TaskDone, (<-s.queue.finished).Outcome)
	}
	require.Eventually(t, func() bool { return unix.Unmount(bay, 0) == nil }, 20*time.Second, time.Millisecond,
		"no file stays open between scans")
	s.await("row1/d1", isVacant)
	require.NoError(t, os.Remove(bay), "nothing was written to the mount point")

	disk.Bind(s.bay("d2"))
	require.Equal(t, secret, s.await("d2", proves).Disk)
	disk.Bind(s.bay("again"))
	smalldisk.New(t, 1).Bind(s.bay("d3"))
	s.await("d3", isWritable)
	require.Len(t, s.disks.list(), 2, "one file system is one disk")
}

func TestMounts_DetachedDiskIsReleasedAndItsTaskRetried(t *testing.T) {
	s := newShelf(t)
	gate := make(chan struct{}, 1)
	s.engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	disk := smalldisk.New(t, 4)
	detach := disk.Bind(s.bay("d1"))
	s.start()
	s.give(initTask(1, 1, 2))
	gate <- struct{}{}
	require.Eventually(t, func() bool { return s.heartbeat(1).Done > 0 }, 20*time.Second, time.Millisecond)
	require.NotZero(t, openFilesOn(t, disk.Dir))
	detach()
	s.await("d1", isVacant)
	close(gate) // an engine finishes its batch
	end := <-s.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome, end.Text)
	require.False(t, end.Release, "its labels may come back")
	require.Zero(t, openFilesOn(t, disk.Dir))
}

func openFilesOn(t *testing.T, dir string) (count int) {
	device, err := deviceOf(dir)
	require.NoError(t, err)
	descriptors, err := filepath.Glob("/proc/self/fd/*")
	require.NoError(t, err)
	for _, path := range descriptors {
		if other, err := deviceOf(path); err == nil && other == device {
			count++
		}
	}
	return count
}

func TestMounts_ConfirmationStaysWithTheDisk(t *testing.T) {
	withPhoto := func(t *testing.T) string {
		dir := smalldisk.New(t, 4).Dir
		require.NoError(t, os.MkdirAll(filepath.Join(dir, "home", "a"), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "home", "a", "photo"), []byte("x"), 0o600))
		return dir
	}
	for name, newSource := range map[string]func(*testing.T) string{
		"other files":                withPhoto,
		"directory of another mount": (*testing.T).TempDir,
		"other files beside labels": func(t *testing.T) string {
			dir := withPhoto(t)
			initializeData(t, filepath.Join(dir, "home", "post"), node(1), wire.ATXID{1}, 2)
			return dir
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShelf(t)
			bay := s.bay("d1")
			mountAnother := func() {
				require.NoError(t, unix.Mount(newSource(t), bay, "", unix.MS_BIND, ""))
				t.Cleanup(func() { require.NoError(t, unix.Unmount(bay, unix.MNT_DETACH)) })
			}
			mountAnother()
			s.start()
			require.False(t, isWritable(new(s.await("d1", mentions("smeshery disk add host:d1")))))
			require.NotEmpty(t, s.ask(contract.DiskRequest{Place: "host:d1", DryRun: true}).Doubt)
			require.NoFileExists(t, filepath.Join(bay, secretFile))
			require.Empty(t, s.ask(contract.DiskRequest{Place: "host:d1"}).Error)

			s.stop()
			s.start()
			s.await("d1", isWritable)
			mountAnother()
			s.await("d1", mentions("smeshery disk add host:d1"))
		})
	}
}

func TestMounts_HungDiskIsSwappedBesideItsNeighbour(t *testing.T) {
	s := newShelf(t)
	bay := s.bay("d1")
	s.start()
	detach := smalldisk.Hang(t, bay)
	smalldisk.New(t, 1).Bind(s.bay("d2"))
	s.await("d2", isWritable)

	s.queue.lost.Store(1)
	detach()
	smalldisk.New(t, 1).Bind(bay)
	require.Empty(t, s.await("d1", mentions("smeshery disk replace host:d1")).Disk)
	require.Empty(t, s.ask(contract.DiskRequest{Place: "host:d1", DryRun: true}).Error)
	require.NoFileExists(t, filepath.Join(bay, secretFile), "its free space is for the identities that were there")
	require.Empty(t, s.ask(contract.DiskRequest{Place: "host:d1"}).Error)
	s.await("d1", isWritable)
}

func TestMounts_DiskThatLeftWhileNoWorkerRan(t *testing.T) {
	s := newShelf(t)
	smalldisk.New(t, 1).Bind(s.bay("d1"))
	s.start()
	s.reply(contract.ReportReply{Occupied: []string{"", "/elsewhere/d3", s.bay("d1"), s.bay("d2")}})
	require.Equal(t, "d2", s.untilAnnounced(t, isVacant).Name)
}

func TestMounts_NewFileSystemOfRoot(t *testing.T) {
	const user = 65532
	s := newShelf(t)
	require.NoError(t, os.Chmod(filepath.Dir(s.root), 0o755))
	bay := s.bay("d1")
	smalldisk.New(t, 1).Bind(bay)
	require.NoError(t, os.Mkdir(filepath.Join(bay, "lost+found"), 0o700))
	mounts, _ := hostos.FileSystemsBelow(s.root)
	d := (&Service{cfg: Config{DiskTimeout: time.Minute}, disks: new(diskSet)}).newDisk(settings.Disk{Path: bay})
	d.mounted = mounts[0]
	scanAsUser := func() *scan {
		require.NoError(t, syscall.Setresuid(user, user, 0))
		defer func() { require.NoError(t, syscall.Setresuid(0, 0, 0)) }()
		return d.scan(t.Context())
	}
	require.Contains(t, scanAsUser().status.Error, "chown 65532:0 "+bay)
	require.NoError(t, os.Chown(bay, user, 0))
	require.True(t, scanAsUser().blank)
}
