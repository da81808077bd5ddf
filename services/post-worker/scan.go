package postworker

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxReserve bounds the thousandth of a disk that is left free, for metadata and the work of proofs.
const maxReserve = 1 << 30

// scan is what was found on a disk. It does not change once it is complete.
type scan struct {
	// secretOnDisk is the secret on the disk. secret is that, or the surrogate; empty if no disk is mounted.
	secretOnDisk, secret string
	// blank is set for a directory that has no secret, and may get one.
	blank bool
	// doubt is why a file system without a secret needs a confirmation; empty if it needs none.
	doubt string
	// partial is set if the search has missed directories, among which the node may know some with data.
	partial bool
	status  contract.DiskStatus
	// all has each directory with data by its name, and bestOf the best one of each identity.
	all    map[string]*finding
	bestOf map[wire.NodeID]*finding
	// readable are those that have complete data on the file system of the root.
	readable []*finding
}

// scan searches the disk for PoST data. The error of a disk that cannot be used is in the status.
func (d *disk) scan(ctx context.Context) *scan {
	d.mu.Lock()
	clear(d.outdated)
	last := d.lastScan
	err := d.probeErr
	d.mu.Unlock()
	s := new(scan)
	if err == nil {
		err = d.read(ctx, s, last)
	}
	if errors.Is(err, errDiskChanged) {
		d.forgetDirs()
		err = d.read(ctx, s, last)
	}
	if err != nil {
		return last.failed(d.Path, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lastScan = s
	d.updateLocations(s)
	return s
}

// failed returns the scan of a disk that is still mounted, as far as is known, but cannot be read.
func (s *scan) failed(path string, err error) *scan {
	out := &scan{secretOnDisk: s.secretOnDisk, secret: s.secret, status: s.status, all: make(map[string]*finding)}
	out.status.Path = truncate(path, contract.MaxDataDir)
	out.setError(withUser(err))
	for name, f := range s.all {
		out.all[name] = &finding{node: f.node, dir: f.dir, flaw: err}
	}
	return out
}

// setError says why the disk cannot be used.
func (s *scan) setError(err error) {
	s.status.Error = reason(err)
	s.status.ErrorClass = string(errclass.Of(err))
}

// read fills in a scan. The error is errDiskChanged if a disk was mounted or unmounted meanwhile.
func (d *disk) read(ctx context.Context, s, last *scan) (err error) {
	*s = scan{status: contract.DiskStatus{Path: truncate(d.Path, contract.MaxDataDir)}}
	s.status.System = last.status.System // a system disk that fails does not become a data disk
	s.secretOnDisk, err = d.ownSecret(ctx)
	secretIsForeign := errors.Is(err, fs.ErrPermission) || errors.Is(err, postdata.ErrRefused)
	if err != nil && !secretIsForeign {
		return err
	}
	if s.secretOnDisk != last.secretOnDisk {
		d.forgetDirs()
	}
	root, err := d.measure(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		d.classifyMissing(ctx, s)
		return nil
	}
	if err != nil {
		return err
	}
	s.status = root.status
	if err := d.search(ctx, s, last); err != nil {
		return err
	}
	if secretNow, err := d.ownSecret(ctx); secretNow != s.secretOnDisk {
		return cmp.Or(err, errDiskChanged)
	}
	if d.hasLostMount() {
		return errDiskChanged
	}
	s.summarize(root.device)
	s.secret = s.secretOnDisk
	if s.secretOnDisk == "" {
		d.classifyWithoutSecret(ctx, s, secretIsForeign || d.hasForeignData(ctx, s))
	}
	return nil
}

// summarize reserves the free space that incomplete data will need, and lists the complete data on the root's file
// system.
func (s *scan) summarize(rootDevice uint64) {
	for _, f := range s.all {
		s.status.FreeForData -= min(s.status.FreeForData, f.missing)
		isComplete := f.data != nil && f.data.Complete
		if isComplete && f.device == rootDevice {
			s.readable = append(s.readable, f)
		}
	}
}

// fileSystem describes the file system at a disk's root.
type fileSystem struct {
	status contract.DiskStatus
	device uint64
}

// measure returns the size, the free space and the device of the disk's file system.
func (d *disk) measure(ctx context.Context) (fileSystem, error) {
	return diskwatch.Run(ctx, d.Path, d.timeout, func(context.Context) (root fileSystem, err error) {
		defer diskwatch.Call(d.Path)()
		status := &root.status
		if root.device, err = deviceOf(d.Path); err == nil {
			status.Free, status.Size, err = hostos.Space(d.Path)
		}
		if err == nil {
			status.Device, err = hostos.Device(d.Path)
		}
		if err == nil {
			status.FileSystem, err = hostos.FileSystem(d.Path)
		}
		if err == nil {
			status.System, err = d.isSystemDisk(status.FileSystem)
		}
		status.Machine = hostos.Machine()
		status.Drives = describeDrives(hostos.Drives(status.Device))
		status.Path = truncate(d.Path, contract.MaxDataDir)
		status.ReadOnly = hostos.Writable(d.Path) != nil
		status.Device = truncate(status.Device, contract.MaxReason)
		reserve := min(status.Free, status.Size/1000, maxReserve)
		status.FreeForData = status.Free - reserve
		return root, err
	})
}

// deviceOf returns the number of the file system that has a path.
func deviceOf(path string) (uint64, error) {
	defer diskwatch.Call(path)()
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	inode, _ := hostos.InodeOf(info) // Windows mounts disks as drives
	return inode.Device, nil
}

// forgetDirs discards what is known of the directories of another disk.
func (d *disk) forgetDirs() {
	postdata.ForgetSlow(d.Path)
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.located)
	clear(d.checkedMetadata)
	d.known = nil
	d.hasAsked = false
}

// updateLocations stores where a scan has found the identities. The caller holds d.mu.
func (d *disk) updateLocations(s *scan) {
	taken := make(map[string]bool, len(s.bestOf))
	for _, f := range s.bestOf {
		taken[f.dir.String()] = true
	}
	// Only a directory that the scan has assigned is forgotten: an initialization may not have created its own.
	maps.DeleteFunc(d.located, func(id wire.NodeID, dir postdata.Dir) bool {
		return !d.outdated[id] && taken[dir.String()]
	})
	for id, f := range s.bestOf {
		if !d.outdated[id] && f.dir != (postdata.Dir{}) {
			d.located[id] = f.dir
		}
	}
}

// announcementOf returns the announcement of a scan. Identities whose data has changed since, or is hidden, are only
// listed as pending.
func (d *disk) announcementOf(s *scan) contract.AnnounceRequest {
	d.mu.Lock()
	defer d.mu.Unlock()
	pending := maps.Clone(d.outdated)
	for id := range d.hiding {
		pending[id] = true
	}
	r := contract.AnnounceRequest{
		Disk: s.secret, Name: d.at.Disk, Status: s.status, Partial: s.partial,
		Pending: slices.SortedFunc(maps.Keys(pending), wire.Compare),
	}
	r.Status.LastRead = d.usage.lastRead.Load()
	byIdentityBestFirst := func(a, b *finding) int {
		if order := cmp.Or(wire.Compare(a.node, b.node), b.quality()-a.quality()); order != 0 {
			return order
		}
		return cmp.Compare(a.dir.String(), b.dir.String())
	}
	for _, f := range slices.SortedFunc(maps.Values(s.all), byIdentityBestFirst) {
		if !pending[f.node] {
			r.Copies = append(r.Copies, f.copy())
		}
	}
	return r
}

// reason returns an error as a text that fits into an announcement.
func reason(err error) string { return truncate(err.Error(), contract.MaxReason) }

// truncate returns at most size bytes of a text, as valid UTF-8. Names of files may have any bytes.
func truncate(text string, size int) string {
	return strings.ToValidUTF8(text[:min(len(text), size)], "?")
}

// describeDrives returns drives for an announcement.
func describeDrives(drives []hostos.Drive) (described []contract.Drive) {
	for _, drive := range drives[:min(len(drives), contract.MaxDrives)] {
		described = append(described, contract.Drive{
			Name: truncate(drive.Name, contract.MaxDriveText), ByPath: truncate(drive.ByPath, contract.MaxDriveText),
			Model: truncate(drive.Model, contract.MaxDriveText), Serial: truncate(drive.Serial, contract.MaxDriveText),
			Attachment: drive.Attachment,
		})
	}
	return described
}
