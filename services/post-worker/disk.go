package postworker

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrOtherIdentity is returned for a directory with data of another identity.
var ErrOtherIdentity = errors.New("the data belongs to another identity")

// disk is a mount point of the worker. What is mounted there may change at any time, so its secret is checked before
// each write.
type disk struct {
	settings.Disk
	at     contract.Place
	params *post.Params
	// mounted is its mount below the disk root; zero for a disk of the settings. removed is closed when that has ended.
	mounted hostos.Mount
	removed chan struct{}
	// set has all disks of the worker.
	set *diskSet
	// mayBeOnSystemDisk is set if the directory may become a new disk on the file system of the operating system.
	mayBeOnSystemDisk bool
	// stateFileSystem is the file system of the data directory; empty if it is unknown.
	stateFileSystem string
	// watching runs the goroutines of the disk.
	watching *actor.Group
	// copyRate limits the reads of all copies from this disk.
	copyRate *rate.Limiter
	// beingAdded is set while an operator adds the disk, and so has said that what is there is meant for PoST data.
	beingAdded atomic.Bool
	// stateDir is the directory for what cannot be written to the disk; empty if there is none.
	stateDir string
	// timeout is for each system call.
	timeout time.Duration

	// rescans has requests for a scan. Each is closed when its scan is announced.
	rescans chan chan struct{}
	// firstAnnounced is closed when the disk was announced for the first time.
	firstAnnounced chan struct{}
	// announcing orders announcements and ends of tasks that change data, so that an outdated scan is not announced
	// after a result.
	announcing sync.Mutex
	// secretWriteErr is why the secret could not be created. Only the watcher uses it.
	secretWriteErr error
	suspects       suspects
	usage          usage

	mu sync.Mutex
	// secret is the secret in the last announcement; empty while the disk cannot be used.
	secret string
	// lastScan is the last scan that could read the disk; probeErr is the error of the last probe.
	lastScan *scan
	probeErr error
	// slowSince is when the first of the slow probes in a row began, also if it has not ended; zero after a quick one.
	slowSince       time.Time
	checkedMetadata map[string]string // metadata that matches the labels, by directory
	// located has the directory in which each identity was last found or placed.
	located map[wire.NodeID]postdata.Dir
	// known are the copies that the node has named after a partial scan; hasAsked is set from then on.
	known    []contract.KnownCopy
	hasAsked bool
	// outdated are the identities whose data a task has changed since the last scan began.
	outdated map[wire.NodeID]bool
	// hiding counts the jobs that hide files, by identity. A scan must not take those files for lost.
	hiding map[wire.NodeID]int
	// refusal is why the queue has not accepted the last announcement; empty if it has.
	refusal string
}

// mount is a disk with the secret that it had when a task was accepted. Tasks without a disk have the zero value.
type mount struct {
	disk   *disk
	secret string
}

func (s *Service) newDisk(configured settings.Disk) *disk {
	d := &disk{
		Disk: configured, params: &s.params, timeout: s.cfg.DiskTimeout, set: s.disks,
		copyRate: rate.NewLimiter(rate.Inf, 0), removed: make(chan struct{}),
		rescans: make(chan chan struct{}, 1), firstAnnounced: make(chan struct{}), lastScan: new(scan),
		checkedMetadata: make(map[string]string), located: make(map[wire.NodeID]postdata.Dir),
		outdated: make(map[wire.NodeID]bool), hiding: make(map[wire.NodeID]int),
	}
	d.Path, _ = filepath.Abs(d.Path) // it fails only without a working directory
	d.at = contract.Place{Worker: s.cfg.Place, Disk: cmp.Or(d.Name, d.Path)}
	d.mayBeOnSystemDisk = s.cfg.AllowSystemDisk
	if s.cfg.StateDir != "" {
		d.stateDir = filepath.Join(s.cfg.StateDir, contract.DiskName(d.at.Disk))
		dataDir := filepath.Dir(s.cfg.StateDir)
		d.stateFileSystem, _ = hostos.FileSystem(dataDir) // a missing directory has nothing to protect
		isInDataDir := within(dataDir, d.Path)
		d.mayBeOnSystemDisk = d.mayBeOnSystemDisk || isInDataDir
	}
	return d
}

// otherDisks returns the paths of the worker's other disks.
func (d *disk) otherDisks() (paths postdata.Roots) {
	for _, other := range d.set.list() {
		if other != d {
			paths = append(paths, other.Path)
		}
	}
	return paths
}

// offeredSecret returns the secret with which the worker requests tasks; empty if the disk cannot be used.
func (d *disk) offeredSecret() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.secret
}

// withHangTimeout runs a few system calls on the disk. If they hang, all work on the disk is abandoned.
func (d *disk) withHangTimeout(ctx context.Context, calls func() error) error {
	_, err := diskwatch.Run(ctx, d.Path, d.timeout, func(context.Context) (contract.None, error) {
		defer diskwatch.Call(d.Path)()
		return contract.None{}, calls()
	})
	return err
}

// dirOf returns the directory for a task of an identity. That is the path which the task names, if the last scan has
// found data there or it is on this disk. Otherwise it is where the identity was found, or where new data belongs.
func (d *disk) dirOf(ctx context.Context, id wire.NodeID, path string) (dir postdata.Dir, err error) {
	d.mu.Lock()
	located, isLocated := d.located[id]
	d.mu.Unlock()
	scanned := d.findingAt(path)
	onDisk, pathErr := postdata.Roots{d.Path}.Dir(path)
	switch {
	case scanned != nil:
		dir = scanned.dir
	case pathErr == nil:
		dir = onDisk
	case isLocated:
		dir = located
	default:
		dir, err = d.entryOf(ctx, id)
	}
	if d.stateDir != "" { // the work of a proof is saved there if the disk is read-only
		dir = dir.SavingIn(filepath.Join(d.stateDir, id.String()))
	}
	return dir, err
}

// findingAt returns what the last scan has found in a directory; nil if nothing.
func (d *disk) findingAt(name string) *finding {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lastScan.all[name]
}

// entryOf returns the directory that the root of the disk has for an identity. DISK/<node id> is that directory, or
// after an import a file with its path.
func (d *disk) entryOf(ctx context.Context, id wire.NodeID) (postdata.Dir, error) {
	entry := filepath.Join(d.Path, id.String())
	return diskwatch.Run(ctx, entry, d.timeout, func(context.Context) (postdata.Dir, error) {
		return postdata.Find(d.Path, id)
	})
}

// markOutdated discards what a scan has found of an identity, or has not found, because a task has changed its data
// since.
func (d *disk) markOutdated(id wire.NodeID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.outdated[id] = true
}

// requestScan is rescan without waiting.
func (d *disk) requestScan() {
	select {
	case d.rescans <- make(chan struct{}):
	default:
	}
}

// rescan returns when the queue knows the current state of the disk, the disk is removed, or ctx ends.
func (d *disk) rescan(ctx context.Context) {
	done := make(chan struct{})
	select {
	case d.rescans <- done:
	case <-d.removed:
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-d.removed:
	case <-ctx.Done():
	}
}

// awaitDisks returns when the queue knows all disks, or ctx ends.
func (s *Service) awaitDisks(ctx context.Context) {
	for _, d := range s.disks.list() {
		select {
		case <-d.firstAnnounced:
		case <-ctx.Done():
		}
	}
}
