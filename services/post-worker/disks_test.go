package postworker

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) mustEnd(t *testing.T, task contract.Task, outcome contract.TaskOutcome) contract.FinishRequest {
	t.Helper()
	w.give(task)
	end := <-w.queue.finished
	require.Equal(t, outcome, end.Outcome, end.Text)
	return end
}

// tree returns the content of all files below a directory.
func tree(t *testing.T, root string) map[string]map[string]string {
	all := make(map[string]map[string]string)
	require.NoError(t, filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() {
			all[path] = snapshot(t, path)
		}
		return err
	}))
	return all
}

func TestDisks_DataIsFoundInAnyLayout(t *testing.T) {
	needs.Time(t)
	root, imported := t.TempDir(), t.TempDir()
	dirs := []string{root, filepath.Join(root, "farm", "node 2", "post"), imported}
	for i, dir := range dirs {
		initializeData(t, dir, node(byte(i+1)), wire.ATXID{1}, 2)
	}
	require.NoError(t, postdata.Point(root, node(3), imported))
	abandoned := filepath.Join(root, "a copy")
	initializeData(t, abandoned, node(2), wire.ATXID{1}, 2)
	require.NoError(t, os.Remove(filepath.Join(abandoned, postdata.FileName(1))))
	require.NoError(t, os.Mkdir(filepath.Join(root, "broken"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(root, "broken", post.MetadataFile), []byte("{"), 0o600))

	w := start(t, "", func(c *Config, _ *Deps) { c.Disks = []settings.Disk{{Name: "first", Path: root}} })
	r := <-w.queue.announced
	require.Equal(t, "first", r.Name)
	require.Empty(t, summarize(r.Copies).damaged)
	require.Contains(t, r.Status.Warning, filepath.Join(root, "broken"))
	require.NotEmpty(t, r.Status.Device)
	require.Len(t, summarize(r.Copies).readable, len(dirs))
	for i, dir := range dirs {
		require.Equal(t, dir, summarize(r.Copies).readable[i].Dir)
		require.True(t, summarize(r.Copies).readable[i].Complete)
	}
	w.mustEnd(t, proveTask(1, 2), contract.TaskDone)
}

func TestDisks_MissingOneIsNotCreatedAndSparesOthers(t *testing.T) {
	disks := twoDisks(t)
	missing := filepath.Join(t.TempDir(), "typo")
	w := start(t, "", func(c *Config, _ *Deps) {
		c.Disks, c.Scan = slices.Concat(disks, []settings.Disk{{Path: missing}}), 5*time.Millisecond
	})
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
		return r.Status.Error == missing+": there is no such directory"
	})
	require.NoDirExists(t, missing)
	require.NoError(t, os.Rename(disks[0].Path, filepath.Join(t.TempDir(), "unmounted")))
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
		return r.Status.Path == disks[0].Path && r.Disk == ""
	})
	w.mustProve(t, 1, 2)
}

func TestDisks_NothingIsWrittenToThoseOfOthers(t *testing.T) {
	needs.Root(t)
	for name, protect := range map[string]func(*testing.T, *smalldisk.Disk, string){
		"read-only": func(_ *testing.T, d *smalldisk.Disk, _ string) { d.ReadOnly(true) },
		"full":      func(_ *testing.T, d *smalldisk.Disk, _ string) { d.Fill() },
		"another user": func(t *testing.T, _ *smalldisk.Disk, dir string) {
			require.NoError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
				return os.Chown(path, 4321, -1)
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			disk := smalldisk.New(t, 1)
			dir := filepath.Join(disk.Dir, "post")
			initializeData(t, dir, node(1), wire.ATXID{1}, 2)
			protect(t, disk, dir)
			before := tree(t, disk.Dir)
			asNewPod := func(c *Config, _ *Deps) { c.StateDir = t.TempDir() }
			w := start(t, disk.Dir, asNewPod)
			require.NotEmpty(t, w.disks.list()[0].offeredSecret())
			r := <-w.queue.announced
			require.True(t, proves(&r) && r.Status.ReadOnly && r.Disk != "" && r.Status.Error == "", r)
			w.mustEnd(t, proveTask(1, 1), contract.TaskDone)
			w.mustEnd(t, initTask(2, 1, 2), contract.TaskDone) // it was requested before the data was found
			w.mustEnd(t, initTask(3, 2, 2), contract.TaskFailed)
			w.mustEnd(t, contract.Task{ID: 4, Kind: contract.PostDelete, Node: node(1)}, contract.TaskFailed)
			w.mustEnd(t, contract.Task{ID: 5, Kind: contract.PostRepair, Node: node(1)}, contract.TaskFailed)
			w.stop()
			require.Equal(t, r.Disk, (<-start(t, disk.Dir, asNewPod).queue.announced).Disk)
			require.Equal(t, before, tree(t, disk.Dir))
		})
	}
}

func TestDisks_FreeSpaceAllowsForUnfinishedData(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 1)
	dir := filepath.Join(disk.Dir, "post")
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(3))))
	s := (<-start(t, disk.Dir, nil).queue.announced).Status
	require.EqualValues(t, 1<<20, s.Size)
	require.Equal(t, s.Free-2048-s.Size/1000, s.FreeForData)
}

// BenchmarkScan scans a disk of the farm, with cached inodes: 16 identities with 256 files each.
func BenchmarkScan(b *testing.B) {
	cfg := Config{Network: small(), Disks: []settings.Disk{{Path: b.TempDir(), Create: true}}, DiskTimeout: time.Minute}
	cfg.AllowSystemDisk = true
	cfg.Network.Post.LabelsPerUnit = 8192
	params := atx.PostParams(&cfg.Network)
	for n := range byte(16) {
		session, err := postdata.Open(postdata.Options{
			Dir: postdata.At(filepath.Join(cfg.Disks[0].Path, node(n).String())), NodeID: node(n), NumUnits: 2,
			MaxFileSize: 1024, BatchSize: 64, Params: params, Engine: cpu.New(1),
		})
		require.NoError(b, err)
		require.NoError(b, session.Run(b.Context()))
	}
	require.NoError(b, createSecret(cfg.Disks[0].Path))
	d := (&Service{cfg: cfg, params: params, disks: new(diskSet)}).newDisk(cfg.Disks[0])
	require.Len(b, d.scan(b.Context()).readable, 16)
	for b.Loop() {
		d.scan(b.Context())
	}
}

func TestScanPause_LeavesProofsTheirDisk(t *testing.T) {
	const interval = 10 * time.Second
	require.Less(t, scanPause(interval, time.Millisecond, 1, false), interval)
	require.Equal(t, 5*time.Minute, scanPause(interval, 3*time.Second, 1, false))
	require.Equal(t, 50*time.Second, scanPause(interval, time.Millisecond, 250, false), "disks share the time")
	require.Equal(t, 5*time.Minute, scanPause(interval, time.Millisecond, 1, true))
	require.Equal(t, 10*time.Minute, scanPause(interval, 3*time.Second, 1, true))
}

func sampleTask(id uint64, n byte) contract.Task {
	input := protobuf.MustMarshal(&contract.PostCheckInput{Labels: 4096})
	return contract.Task{ID: id, Attempt: 1, Kind: contract.PostCheck, Node: node(n), Input: input}
}

func TestInitialize_PausesWhileItsDiskProves(t *testing.T) {
	needs.Time(t)
	for _, units := range []uint32{2, 3} { // the second one grows
		dir := t.TempDir()
		if units > 2 {
			initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
		}
		w := start(t, dir, nil)
		endProof := beginProof(t, w.Service)
		late := initTask(1, 1, units)
		late.Timeout = 200
		w.give(late)
		require.Eventually(t, func() bool {
			return len(w.queue.finished) > 0 || strings.Contains(w.logs.text(), "task cancelled")
		}, 20*time.Second, time.Millisecond)
		require.Empty(t, w.queue.finished)
		endProof()
		w.mustEnd(t, initTask(2, 1, units), contract.TaskDone)
	}
}

// The damage includes labels that a start compares with the metadata.
func TestRot_IsFoundAndRepaired(t *testing.T) {
	needs.Time(t)
	root := t.TempDir()
	dir := filepath.Join(root, "post")
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	whole := snapshot(t, dir)
	for file, offsets := range map[uint64][]int{0: {0, 700}, 2: {2047}} {
		labels := []byte(whole[postdata.FileName(file)])
		for _, offset := range offsets {
			labels[offset]++
		}
		require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(file)), labels, 0o600))
	}
	w := start(t, root, nil)
	require.True(t, proves(new(<-w.queue.announced)), "some wrong labels must not cost an epoch")
	end := w.mustEnd(t, sampleTask(1, 1), contract.TaskFailed)
	require.Contains(t, end.Text, postdata.FileName(0))
	require.Equal(t, protobuf.MustMarshal(&contract.PostRepairInput{Wrong: []uint64{0, 3*128 - 1}}), end.Result)
	w.mustEnd(t, contract.Task{ID: 2, Kind: contract.PostRepair, Node: node(1), Input: end.Result}, contract.TaskDone)
	require.Equal(t, whole, snapshot(t, dir))
	w.mustEnd(t, sampleTask(3, 1), contract.TaskDone)
}

// A sample of one label in each file would hardly find the damage by itself.
func TestRot_ThatAProofHasMetIsRepaired(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	w, whole := start(t, dir, nil), snapshot(t, dir)
	require.Empty(t, w.mustEnd(t, proveTask(1, 1), contract.TaskDone).Text)
	labels := []byte(whole[postdata.FileName(1)])
	labels[7*post.LabelSize]++
	require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(1)), labels, 0o600))
	w.disks.list()[0].suspects.add(node(1), 128+7)
	w.disks.list()[0].suspects.add(node(1), 300) // it can be read again
	require.NotEmpty(t, w.mustEnd(t, proveTask(2, 1), contract.TaskDone).Text)

	sample := sampleTask(3, 1)
	sample.Input = protobuf.MustMarshal(&contract.PostCheckInput{Labels: 1})
	end := w.mustEnd(t, sample, contract.TaskFailed)
	require.Equal(t, protobuf.MustMarshal(&contract.PostRepairInput{Wrong: []uint64{128 + 7}}), end.Result)
	w.mustEnd(t, contract.Task{ID: 4, Kind: contract.PostRepair, Node: node(1), Input: end.Result}, contract.TaskDone)
	w.mustEnd(t, sampleTask(5, 1), contract.TaskDone)
	require.Empty(t, w.mustEnd(t, proveTask(6, 1), contract.TaskDone).Text)
}
