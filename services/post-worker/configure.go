package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// configurer confirms disks at the request of operators. It runs beside the reports, because a disk may hang.
type configurer struct {
	*Service
	mounts    *mountWatcher
	requested actor.Signal

	mu sync.Mutex
	// open are the requests of the last reply. results has those that are done, until the queue has them.
	open    []contract.DiskRequest
	results map[int64]contract.DiskResult
}

func newConfigurer(s *Service, mounts *mountWatcher) *configurer {
	return &configurer{Service: s, mounts: mounts, results: make(map[int64]contract.DiskResult)}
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

// run does one request after another until ctx ends.
func (c *configurer) run(ctx context.Context) {
	for c.requested.Sleep(ctx, actor.Never) == nil {
		request, found := c.next()
		if !found {
			continue
		}
		span := tracing.Continue(request.Traceparent, "AddDisk")
		result, err := c.add(span.Attach(ctx), &request)
		span.EndWith(err)
		result.ID = request.ID
		if err != nil {
			result.Error = reason(withUser(err))
		}
		c.mu.Lock()
		c.results[request.ID] = result
		c.mu.Unlock()
		c.reportNow.Notify()
		c.requested.Notify()
	}
}

// add makes what is mounted at a place a disk, and returns when the queue knows it. The secret on the disk is the only
// record of that. A dry run also returns only when the queue knows what is there, since it may just have been mounted.
func (c *configurer) add(ctx context.Context, request *contract.DiskRequest) (result contract.DiskResult, _ error) {
	c.mounts.update(ctx)
	name := contract.ParsePlace(request.Place).Disk
	d := c.disks.find(func(d *disk) bool { return d.at.Disk == name })
	if d == nil {
		return result, fmt.Errorf("no disk is mounted at %.80q under the worker's --disk-root, which is %q",
			name, c.cfg.DiskRoot)
	}
	result, err := d.preview(ctx)
	if err != nil || request.DryRun {
		return result, err
	}
	d.beingAdded.Store(true)
	defer d.beingAdded.Store(false)
	d.rescan(ctx)
	result.Status, err = d.lastStatus()
	return result, err
}

// preview scans a disk, and fails if a confirmation would not make it usable.
func (d *disk) preview(ctx context.Context) (contract.DiskResult, error) {
	root, err := d.measure(ctx)
	if err != nil {
		return contract.DiskResult{}, err
	}
	d.rescan(ctx)
	d.mu.Lock()
	found := d.lastScan
	d.mu.Unlock()
	isEmpty := found.secretOnDisk == "" && len(found.bestOf) == 0
	switch {
	case isEmpty && d.wouldFillSystemDisk(ctx):
		err = fmt.Errorf("%s: %w", d.Path, errSystemDisk)
	case isEmpty && root.status.ReadOnly:
		err = d.notWritableError()
	}
	return contract.DiskResult{Status: root.status, Doubt: found.doubt}, err
}

// lastStatus returns what the queue was told about a disk, and an error unless it is available.
func (d *disk) lastStatus() (contract.DiskStatus, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	status := d.lastScan.status
	if d.secret != "" && d.lastScan.secretOnDisk == "" {
		return status, fmt.Errorf("%s is not used for new data: %w", d.Path, errReadOnly)
	}
	if d.secret != "" {
		return status, nil
	}
	if d.lastScan.blank && d.refusal == "" && d.secretWriteErr == nil { // it gets its secret with the node's reply
		return status, errors.New(
			`the worker has added the disk, but the node has not responded; see "smeshery disk list"`)
	}
	return status, fmt.Errorf("the worker has added the disk, but cannot use it: %s",
		cmp.Or(d.refusal, status.Error, `see "smeshery disk list"`))
}
