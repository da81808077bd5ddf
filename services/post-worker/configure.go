package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// configurer adds and forgets disks at the request of operators. It runs beside the reports, because a disk may hang.
type configurer struct {
	*Service
	work  *actor.Group
	lanes []*lane
	// reportNow asks for a report, which fetches requests and delivers results.
	reportNow actor.Signal
	requested actor.Signal

	mu sync.Mutex
	// open are the requests of the last reply. results has those that are done, until the queue has them.
	open    []contract.DiskRequest
	results map[int64]contract.DiskResult
}

func newConfigurer(s *Service, work *actor.Group, lanes []*lane) *configurer {
	return &configurer{Service: s, work: work, lanes: lanes, results: make(map[int64]contract.DiskResult)}
}

// setOpen takes the requests that have no result at the queue.
func (c *configurer) setOpen(requests []contract.DiskRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open = requests
	for id := range c.results {
		if !slices.ContainsFunc(requests, func(r contract.DiskRequest) bool { return r.ID == id }) {
			delete(c.results, id)
		}
	}
	c.requested.Notify()
}

func (c *configurer) unsentResults() (results []contract.DiskResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, request := range c.open {
		if result, done := c.results[request.ID]; done {
			results = append(results, result)
		}
	}
	return results
}

func (c *configurer) next() (_ contract.DiskRequest, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, request := range c.open {
		if _, done := c.results[request.ID]; !done {
			return request, true
		}
	}
	return contract.DiskRequest{}, false
}

// run does one request after another until ctx ends. The disks that it adds are watched until then.
func (c *configurer) run(ctx context.Context) {
	for c.requested.Sleep(ctx, actor.Never) == nil {
		request, found := c.next()
		if !found {
			continue
		}
		result := contract.DiskResult{ID: request.ID}
		var err error
		if request.Forget {
			err = c.forget(&request)
		} else {
			result.Status, err = c.add(ctx, &request)
		}
		if err != nil {
			result.Error = reason(withPermissionHint(err))
		}
		c.mu.Lock()
		c.results[request.ID] = result
		c.mu.Unlock()
		c.reportNow.Notify()
		c.requested.Notify()
	}
}

func (c *configurer) named(name string) *disk {
	return c.disks.find(func(d *disk) bool { return d.at.Disk == name })
}

// forget stops using a disk, also after a restart. It changes no file on the disk.
func (c *configurer) forget(request *contract.DiskRequest) error {
	name := contract.ParsePlace(request.Place).Disk
	d := c.named(name)
	if d == nil || request.DryRun {
		return nil
	}
	isInSettings := slices.ContainsFunc(c.cfg.Disks, func(d settings.Disk) bool { return nameInPlace(d) == name })
	err := editDiskChanges(c.cfg.StateDir, func(changes *diskChanges) {
		changes.Added = slices.DeleteFunc(changes.Added, func(added addedDisk) bool { return added.Name == name })
		if isInSettings {
			changes.Forgotten = append(changes.Forgotten, name)
		}
	})
	if err != nil {
		return err
	}
	c.disks.remove(d)
	d.watching.Stop()
	d.markKnown()
	c.running.stopMatching(func(j *job) bool { return j.disk == d }, errDiskChanged)
	c.deps.Log.Info("disk forgotten", "dir", d.Path)
	return nil
}

// add begins to use a directory as a disk, and returns when the queue knows it. If the worker has that directory
// already, but its disk is gone, what is mounted there now becomes a new disk.
func (c *configurer) add(ctx context.Context, request *contract.DiskRequest) (contract.DiskStatus, error) {
	d, isNew, err := c.diskFor(ctx, request)
	if err != nil {
		return contract.DiskStatus{}, err
	}
	root, err := d.measure(ctx)
	if err != nil {
		return root.status, err
	}
	if !request.SystemDisk && !d.mayBeOnSystemDisk {
		if err := d.checkNotOnSystemDisk(ctx); err != nil {
			return root.status, fmt.Errorf("%s: %w", d.Path, err)
		}
	}
	if request.DryRun {
		return root.status, nil
	}
	d.beingAdded.Store(true)
	defer d.beingAdded.Store(false)
	if isNew {
		if err := c.remember(d); err != nil {
			return root.status, err
		}
		c.disks.add(d)
		c.startWatching(ctx, c.work, d, c.lanes)
		c.deps.Log.Info("disk added", "dir", d.Path)
	}
	d.rescan(ctx)
	return d.lastStatus()
}

// lastStatus returns what the queue was told about a disk, and an error unless it is available.
func (d *disk) lastStatus() (contract.DiskStatus, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	status := d.lastScan.status
	if d.secret != "" {
		return status, nil
	}
	if d.lastScan.blank && d.refusal == "" && d.secretWriteErr == nil { // it gets its secret with the node's reply
		return status, errors.New(`the worker has the disk now, but the node has not answered it; ` +
			`see "smeshery disk list"`)
	}
	return status, fmt.Errorf("the worker has the disk now, but cannot use it: %s",
		cmp.Or(d.refusal, status.Error, `see "smeshery disk list"`))
}

// diskFor returns the disk that a request names. It is new if the worker does not have it yet.
func (c *configurer) diskFor(ctx context.Context, request *contract.DiskRequest) (_ *disk, isNew bool, _ error) {
	name := contract.ParsePlace(request.Place).Disk
	path := filepath.Clean(request.Path)
	if d := c.named(name); d != nil {
		if request.Path != "" && path != d.Path {
			return nil, false, fmt.Errorf("the disk %s is at %s already; choose another name", name, d.Path)
		}
		return d, false, nil
	}
	other := c.disks.find(func(d *disk) bool { return d.Path == path })
	switch {
	case !filepath.IsAbs(path):
		return nil, false, fmt.Errorf("the worker has no disk %s; name the absolute path of its directory", name)
	case other != nil:
		return nil, false, fmt.Errorf("%s is the disk %s already", path, other.at.Disk)
	case len(c.disks.list()) >= contract.MaxDisks:
		return nil, false, fmt.Errorf("the worker has %d disks, and can have no more", contract.MaxDisks)
	}
	return c.newDisk(settings.Disk{Name: name, Path: path}), true, c.checkAllowed(ctx, path)
}

// checkAllowed fails unless the worker's settings allow a directory. Links must not lead out of what they allow.
func (c *configurer) checkAllowed(ctx context.Context, path string) error {
	if slices.ContainsFunc(c.cfg.Disks, func(d settings.Disk) bool { return d.Path == path }) {
		return nil
	}
	refusal := fmt.Errorf("%s is not below the worker's --disk-root, which is %q", path,
		strings.Join(c.cfg.DiskRoots, ","))
	at := slices.IndexFunc(c.cfg.DiskRoots, func(root string) bool { return within(root, path) })
	if at < 0 {
		return refusal
	}
	_, err := diskwatch.Run(ctx, path, c.cfg.DiskTimeout, func(context.Context) (contract.None, error) {
		defer diskwatch.Call(path)()
		root, rootErr := filepath.EvalSymlinks(c.cfg.DiskRoots[at])
		resolved, err := filepath.EvalSymlinks(path)
		if err := cmp.Or(err, rootErr); err != nil || within(root, resolved) {
			return contract.None{}, err
		}
		return contract.None{}, refusal
	})
	return err
}

// checkNotOnSystemDisk returns errSystemDisk for a directory there that has neither a secret nor PoST data.
func (d *disk) checkNotOnSystemDisk(ctx context.Context) error {
	if onSystemDisk, err := d.isOnSystemDisk(ctx); err != nil || !onSystemDisk {
		return err
	}
	if secret, _ := d.ownSecret(ctx); secret != "" { // a scan reports why a secret cannot be read
		return nil
	}
	search := postdata.Search{Root: d.Path, Skip: d.otherDisks(), Timeout: d.timeout}
	found, err := search.Run(ctx)
	if err == nil && len(found.Dirs) == 0 {
		return errSystemDisk
	}
	return err
}

func (c *configurer) remember(d *disk) error {
	return editDiskChanges(c.cfg.StateDir, func(changes *diskChanges) {
		changes.Added = slices.DeleteFunc(changes.Added, func(old addedDisk) bool {
			return old.Name == d.Name || old.Path == d.Path
		})
		changes.Added = append(changes.Added, addedDisk{Name: d.Name, Path: d.Path})
	})
}
