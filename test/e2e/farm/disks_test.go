package farm

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	it "github.com/smeshery/smeshery/internal/farm/inventory/inventorytest"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	perFile    = it.FileSize / post.LabelSize
	resizeFile = "postdata_resize.json"
)

var (
	commitment = wire.ATXID{2}
	pow        = powtest.Shared
)

// farmDisks are file systems that are bound to the mount points of workers.
type farmDisks struct {
	t        *testing.T
	network  network.Params
	root     string
	hardware it.Hardware
	disks    [it.Disks]*smalldisk.Disk
	unplug   [it.Disks]func()
	// whole has the largest data of each identity.
	whole map[wire.NodeID]string
	time  time.Time
}

func newFarmDisks(t *testing.T) *farmDisks {
	d := &farmDisks{t: t, network: network.Fastnet(), root: t.TempDir(), whole: make(map[wire.NodeID]string)}
	p := &d.network.Post
	p.LabelsPerUnit, p.MinNumUnits, p.MaxNumUnits, p.ScryptN = it.Unit/post.LabelSize, 1, it.MaxUnits, 2
	copy(p.PowDifficulty[:], bytes.Repeat([]byte{0xff}, len(p.PowDifficulty)))
	for i := range d.disks {
		d.disks[i], d.time = smalldisk.New(t, 16), time.Unix(1e9, 0)
		require.NoError(t, os.Mkdir(d.mountPoint(i), 0o700))
	}
	for n := range it.Identities {
		id := it.Node(n)
		d.whole[id] = t.TempDir()
		session, err := postdata.Open(postdata.Options{
			Dir: postdata.At(d.whole[id]), NodeID: id, CommitmentATX: commitment, NumUnits: it.MaxUnits,
			MaxFileSize: it.FileSize, BatchSize: perFile, Params: atx.PostParams(&d.network), Engine: cpu.NewNice(1, 0),
		})
		require.NoError(t, err)
		require.NoError(t, session.Run(t.Context()))
	}
	return d
}

func (d *farmDisks) mountPoint(disk int) string { return filepath.Join(d.root, strconv.Itoa(disk)) }

func (d *farmDisks) plug(h it.Hardware) {
	for i, disk := range d.disks {
		disk.Free()
		if h.Secret[i] != d.hardware.Secret[i] {
			require.NoError(d.t, atomicfile.Replace(filepath.Join(disk.Dir, "disk"), []byte(h.Secret[i]), 0o600))
		}
		if h.Full[i] {
			disk.Fill()
		}
		if h.Unplugged[i] && d.unplug[i] != nil {
			d.unplug[i]()
			d.unplug[i] = nil
		} else if !h.Unplugged[i] && d.unplug[i] == nil {
			d.unplug[i] = disk.Bind(d.mountPoint(i))
		}
	}
	d.hardware = h
}

func (d *farmDisks) secrets(worker int) (all []string) {
	for disk := worker; disk < it.Disks; disk += it.Workers {
		if !d.hardware.Unplugged[disk] {
			all = append(all, d.hardware.Secret[disk])
		}
	}
	return all
}

func labelFile(dir string, k int) []byte {
	raw, _ := os.ReadFile(filepath.Join(dir, postdata.FileName(uint64(k)))) // a missing one has no labels
	return raw
}

func (d *farmDisks) dirs(disk int) (all []string) {
	found, err := filepath.Glob(filepath.Join(d.disks[disk].Dir, "*", post.MetadataFile))
	require.NoError(d.t, err)
	return slicesx.Map(found, func(path *string) string { return filepath.Dir(*path) })
}

func (d *farmDisks) Folders() (all []it.Folder) {
	for disk := range d.disks {
		for _, dir := range d.dirs(disk) {
			m, err := postdata.LoadMetadata(postdata.At(dir))
			require.NoError(d.t, err)
			f := it.Folder{Disk: disk, Name: filepath.Base(dir), Node: m.NodeID, Units: m.NumUnits}
			f.Growing = postdata.Growing(postdata.At(dir), m)
			for k := range f.Files {
				if has := labelFile(dir, k); bytes.Equal(has, labelFile(d.whole[f.Node], k)) {
					f.Files[k] = it.Good
				} else if len(has) > 0 {
					f.Files[k] = it.Wrong
				}
			}
			all = append(all, f)
		}
	}
	return all
}

// listing returns the lines that farm.informed expects.
func (d *farmDisks) listing() (lines []string) {
	for disk := range d.disks {
		if disk < it.Workers && !d.hardware.Killed[disk] {
			lines = append(lines, it.Place(disk).Worker)
		}
		if !d.hardware.Reachable(disk) {
			continue
		}
		free, _, _ := hostos.Space(d.disks[disk].Dir)
		name := contract.DiskName(d.hardware.Secret[disk])
		lines = append(lines, fmt.Sprintf("%s %s %v", it.Place(disk), name, free == 0))
		for _, dir := range d.dirs(disk) {
			files, _ := postdata.ListFiles(postdata.At(dir)) // a task may be changing it
			path := filepath.Join(d.mountPoint(disk), filepath.Base(dir))
			lines = append(lines, fmt.Sprintf("%s %d %d", path, files.Bytes, int64(files.Stamp)))
		}
	}
	slices.Sort(lines)
	return lines
}

func (d *farmDisks) Delete(f it.Folder) {
	require.NotEmpty(d.t, f.Name, "the inventory has a directory that the disk lacks")
	require.NoError(d.t, os.RemoveAll(filepath.Join(d.disks[f.Disk].Dir, f.Name)))
}

// write writes the metadata of a new directory first, as rsync may, and the label files that differ.
func (d *farmDisks) write(f it.Folder, rot bool) {
	dir := filepath.Join(d.disks[f.Disk].Dir, f.Name)
	if os.Mkdir(dir, 0o700) == nil {
		m, err := postdata.LoadMetadata(postdata.At(d.whole[f.Node]))
		require.NoError(d.t, err)
		for name, units := range map[string]uint32{post.MetadataFile: f.Units, resizeFile: f.Growing} {
			m.NumUnits = units
			if units > 0 {
				require.NoError(d.t, os.WriteFile(filepath.Join(dir, name), m.Encode(), 0o600))
			}
		}
	}
	d.disks[f.Disk].Free()
	defer d.plug(d.hardware)
	for k, state := range f.Files {
		path := filepath.Join(dir, postdata.FileName(uint64(k)))
		content := [][]byte{it.Good: labelFile(d.whole[f.Node], k), it.Wrong: make([]byte, it.FileSize)}[state]
		if bytes.Equal(content, labelFile(dir, k)) {
			continue
		}
		if content == nil {
			require.NoError(d.t, os.Remove(path))
			continue
		}
		d.time = d.time.Add(time.Second)
		changed := d.time
		if info, err := os.Stat(path); err == nil && rot {
			changed = info.ModTime()
		}
		d.replace(path, content, changed)
	}
}

// FlipBit replaces the file at once, because a scan could otherwise see its time change.
func (d *farmDisks) FlipBit(f it.Folder, file int) {
	dir := filepath.Join(d.disks[f.Disk].Dir, f.Name)
	path := filepath.Join(dir, postdata.FileName(uint64(file)))
	info, err := os.Stat(path)
	require.NoError(d.t, err)
	content := labelFile(dir, file)
	content[len(content)/3] ^= 1
	d.replace(path, content, info.ModTime())
}

func (d *farmDisks) replace(path string, content []byte, changed time.Time) {
	require.NoError(d.t, errors.Join(os.WriteFile(path+".new", content, 0o600),
		os.Chtimes(path+".new", changed, changed), os.Rename(path+".new", path)))
}
